using System.Text.Json;
using OrleansMl.Cases.Tests.Preprocessed;
using OrleansMl.Client;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices;

namespace OrleansMl.Cases.Tests.Devices;

/// <summary>Submits federated jobs, and compares devices with the cluster.</summary>
public abstract class DeviceCases(CasesSilo silo) : ColorCases(silo)
{
    protected Device Open(string job, string name, DeviceOptions? options = null) =>
        new($"{Silo.Address}", job, Silo.Scratch($"{job}-{name}"), options);

    protected async Task SubmitAsync(string definition)
    {
        using var client = new OrleansMlClient($"{Silo.Address}");
        var job = await client.Federated.SubmitAsync(definition, Token);
        while (job.Phase is FederatedJobPhase.Preparing)
            job = await client.Federated.WaitAsync(job.Spec.Name, job.Revision, Token);
        Assert.True(job.Phase is FederatedJobPhase.Running, job.Error);
    }

    /// <summary>Asserts that each local output equals that of the served model.</summary>
    protected async Task AssertServedAlikeAsync(
        string model,
        Example request,
        LocalPrediction prediction,
        double tolerance = 1e-4
    )
    {
        using var client = new OrleansMlClient($"{Silo.Address}");
        var served = await client.Model(model).PredictAsync(request, Token);

        Assert.NotEmpty(prediction);
        foreach (var output in JsonElement.Parse(prediction.ToString()).EnumerateObject())
            Assert.Equal(Flatten(served.Outputs[output.Name]), Flatten(output.Value), (a, b) =>
                a.ValueKind is JsonValueKind.Number
                    ? Math.Abs(a.GetDouble() - b.GetDouble()) <= tolerance
                    : $"{a}" == $"{b}"
            );
    }

    private static IEnumerable<JsonElement> Flatten(JsonElement value) =>
        value.ValueKind is JsonValueKind.Array
            ? value.EnumerateArray().SelectMany(Flatten)
            : [value];
}
