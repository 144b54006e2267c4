using Orleans.Configuration;
using Orleans.Hosting;
using OrleansMl.Client.Trust;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Client.Tests.Documentation;

/// <summary>The parts of programs in docs/guides/clients/orleans.md; the program itself is run by OrleansMl.Cases.Tests.</summary>
internal static class OrleansClientPage
{
    public static async Task TrainAsync(IGrainFactory grains, CancellationToken stop)
    {
        var queued = await grains
            .GetGrain<ITrainingGrain>("churn-monday")
            .SubmitAsync(await File.ReadAllTextAsync("churn.yaml", stop), stop);
        Console.WriteLine($"{queued.Id} trains on {queued.Spec.Dataset}");

        var run = grains.GetGrain<ITrainingRunGrain>("churn-monday");
        await foreach (var seen in run.WatchAsync(stop))
            Console.WriteLine($"{seen.Run.Phase}, step {seen.Run.Progress?.Step}");
    }

    public static void Several(IClientBuilder client)
    {
        client.UseAdoNetClustering(options =>
            (options.Invariant, options.ConnectionString) = (
                "Npgsql",
                "Host=db;Database=oml;Username=app"
            )
        );
        client.Configure<ClusterOptions>(cluster =>
            (cluster.ServiceId, cluster.ClusterId) = ("oml", "oml")
        );
    }

    public static void Token(IClientBuilder client, OrleansMlClient gateway)
    {
        client.UseOrleansMlToken(gateway);
    }
}
