using OrleansMl.Client.Federated;

namespace OrleansMl.Client.Tests.Documentation;

/// <summary>The parts of programs in docs/guides/federated/dotnet-device.md; the program itself is run by OrleansMl.Cases.Tests.</summary>
internal static class DevicePage
{
    public static LocalTraining Own => TrainAsync;

    public static DeviceSessionOptions New(string token)
    {
        var options = new DeviceSessionOptions
        {
            EnrolmentToken = token,
            Labels = new Dictionary<string, string> { ["platform"] = "android" },
        };
        return options;
    }

    private static Task<LocalUpdate> TrainAsync(LocalTask task, CancellationToken cancellationToken)
    {
        // task.Plan.Work says for how long and how fast; task.Weights.Values is to be changed.
        task.Weights.Values[0] += 0.01f;
        return Task.FromResult(new LocalUpdate { Examples = 2, Steps = 1 });
    }
}
