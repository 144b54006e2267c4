using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.TestingHost;
using OrleansMl.Client.Typed;
using OrleansMl.Code;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Models;
using OrleansMl.Federated;
using OrleansMl.Gateway.Modules;
using OrleansMl.Hosting.Code;
using OrleansMl.Hosting.Federated;
using OrleansMl.Hosting.Retraining;
using OrleansMl.Labeling;
using OrleansMl.Learners;
using OrleansMl.Mlflow;
using OrleansMl.Retraining;
using OrleansMl.Services.Deletion;
using OrleansMl.Testing;

namespace OrleansMl.Silo.Tests.Modules;

public sealed class MissingModuleTests
{
    private static readonly Dictionary<string, Func<SiloModules, SiloModules>> Modules = new()
    {
        ["Mlflow"] = modules => modules.AddMlflow(),
        ["Labeling"] = modules => modules.AddLabeling(),
        ["Learners"] = modules => modules.AddLearners(),
        ["Retraining"] = modules => modules.AddRetraining(BacktestWork.Register),
        ["Code"] = modules => modules.AddCode(CodeSettings.Register),
        ["Federated"] = modules => modules.AddFederation(FederatedWorkerTasks.Register),
    };

    public static TheoryData<string> Omissions => [.. Modules.Keys, string.Join(' ', Modules.Keys)];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Omissions))]
    public async Task A_silo_trains_predicts_erases_and_deletes_without(string omitted)
    {
        var missing = omitted.Split(' ');
        var builder = new InProcessTestClusterBuilder(1).AddOrleansMl(options =>
            options.Modules = Modules
                .Keys.Except(missing)
                .Aggregate(SiloModules.Kernel, (modules, name) => Modules[name](modules))
        );
        // Orleans finds every grain that the tests reference. Without the classes, a call to one of them fails.
        builder.ConfigureSilo(
            (_, silo) =>
                silo.Services.PostConfigure<GrainTypeOptions>(types =>
                    types.Classes.RemoveWhere(type =>
                        missing.Any(name => type.Assembly.GetName().Name == $"OrleansMl.{name}")
                    )
                )
        );
        await using var cluster = builder.Build();
        await cluster.DeployAsync(Cancel);
        var services = cluster.Silos[0].ServiceProvider;
        var ml = services.GetRequiredService<OrleansMlContext>();
        List<Trip> trips =
        [
            .. Enumerable
                .Range(0, 200)
                .Select(id => new Trip(id % 20, id % 37, 3 + (2 * (id % 37)))),
        ];

        await ml.TrainAsync(
            trips,
            trip => trip.Fare,
            "fares",
            new() { Kind = ModelKind.Linear },
            Cancel
        );
        var prediction = await ml.Predictor("fares", (Trip trip) => trip.Fare)
            .PredictAsync(new(1, 10, 0), Cancel);
        Assert.Equal(23, prediction.Value, tolerance: 1);

        var receipt = await ml.EraseAsync((Trip trip) => trip.Rider, 7, null, Cancel);
        while (receipt.FinishedAt is null)
            receipt = await ml.EraseAsync(
                (Trip trip) => trip.Rider,
                7,
                new() { Id = receipt.Id },
                Cancel
            );
        Assert.Empty(receipt.Remaining);
        Assert.Contains(receipt.Erased, place => place is { Kind: "dataset", Name: "fares@1" });

        foreach (var kind in new[] { DeletionKinds.Model, DeletionKinds.Dataset })
            await services
                .GetRequiredService<IDeletions>()
                .DeleteAsync(
                    new(kind, "fares"),
                    new() { Force = true, Purge = true },
                    "test",
                    Cancel
                );
        Assert.Null(await cluster.Client.GetGrain<IModelGrain>("fares").GetAsync(Cancel));
        Assert.Empty(
            (await cluster.Client.GetGrain<IDatasetGrain>("fares").GetAsync(Cancel))!.Versions
        );
        Assert.Empty(await services.GetRequiredService<TrashRows>().ListAsync("", Cancel));
    }

    private sealed record Trip(int Rider, double Km, double Fare);
}
