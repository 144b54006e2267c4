using OrleansMl.Contracts;
using OrleansMl.Contracts.Work;
using OrleansMl.Services.Work.Custom;

namespace OrleansMl.Grains.Work;

/// <summary>The checks at submission that apply only to hosts' task types.</summary>
internal sealed class CustomTaskAdmission(IGrainFactory grains)
{
    public async Task CheckAsync(
        CustomWorkKind kind,
        WorkSpec spec,
        CancellationToken cancellationToken
    )
    {
        // A compute slot could be on a silo that lacks the type.
        if (spec.Needs.Accelerator is { } accelerator)
            throw new InvalidInputException(
                $"accelerator: expected none, because '{kind.Name}' tasks run in their own slots; got {accelerator}."
            );

        if (kind is RemoteWorkKind remote)
            await CheckRemotelyAsync(remote, spec.Document, cancellationToken);
    }

    private async Task CheckRemotelyAsync(
        RemoteWorkKind kind,
        string document,
        CancellationToken cancellationToken
    )
    {
        List<string> failures = [];
        foreach (var silo in kind.Silos)
        {
            try
            {
                await grains
                    .GetGrain<ISiloWorkGrain>(silo)
                    .CheckAsync(kind.Name, document, cancellationToken);
                return;
            }
            catch (Exception error) when (error is OrleansException or TimeoutException)
            {
                failures.Add($"{silo} ({error.GetType().Name})");
            }
        }

        throw new UnavailableException(
            $"No silo with the task type '{kind.Name}' responded: {string.Join(", ", failures)}. Try again."
        );
    }
}
