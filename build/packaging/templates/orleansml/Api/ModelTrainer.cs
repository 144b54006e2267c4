using OrleansMl.Client;
using OrleansMl.Contracts.Training;

/// <summary>Trains the model on the first start, before the API accepts requests.</summary>
internal sealed class ModelTrainer(IOrleansMlClient ml) : IHostedService
{
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var models = ml.Models.ListAsync(cancellationToken: cancellationToken);
        if (await models.AnyAsync(model => model.Name == "parcels", cancellationToken))
            return;

        var folder = Path.Combine(AppContext.BaseDirectory, "Model");
        await ml.Datasets.ImportAsync(
            "parcels",
            [Path.Combine(folder, "parcels.csv")],
            cancellationToken: cancellationToken
        );

        var configuration = await File.ReadAllTextAsync(
            Path.Combine(folder, "parcels.yaml"),
            cancellationToken
        );
        var run = await ml.Runs.SubmitAsync(configuration, cancellationToken: cancellationToken);

        run = await ml.Runs.WaitAsync(run.Id, cancellationToken);
        if (run.Phase is not TrainingRunPhase.Succeeded)
            throw new InvalidOperationException($"Training ended as {run.Phase}: {run.Error}");
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
