using OrleansMl.Services.Operations;

namespace OrleansMl.Federated.Jobs;

/// <summary>Creates what a job needs before its model can be prepared: the dataset of its statistics, and its initial version.</summary>
internal sealed class StartPreparation(IJobHost host, IJobCalls calls)
{
    /// <summary>Starts or checks the pending task, and stores its result. Returns true once nothing is missing. Idempotent.</summary>
    public async Task<bool> AdvanceAsync(CancellationToken cancellationToken)
    {
        Initiators.Set(host.State.Initiators, host.State.Spec!.SubmittedBy);
        return await ImportAsync(cancellationToken) && await TrainAsync(cancellationToken);
    }

    private async Task<bool> ImportAsync(CancellationToken cancellationToken)
    {
        var state = host.State;
        if (state is not { Spec.Statistics.Dataset: not null, Imported: null })
            return true;

        var (task, version) = await calls.AdvanceImportAsync(state, cancellationToken);
        if (task != state.ImportTask || version is not null)
            await host.CommitAsync(state with { ImportTask = task, Imported = version });
        return version is not null;
    }

    private async Task<bool> TrainAsync(CancellationToken cancellationToken)
    {
        var state = host.State;
        if (state.Spec!.Model is not { Start: null, Config: { } config } model)
            return true;
        if (await calls.AdvanceStartAsync(config, cancellationToken) is not { } start)
            return false;

        await host.CommitAsync(
            state with
            {
                Spec = state.Spec with { Model = model with { Start = start } },
                NextSpec = state.NextSpec is { } next
                    ? next with
                    {
                        Model = next.Model with { Start = start },
                    }
                    : null,
            }
        );
        return true;
    }
}
