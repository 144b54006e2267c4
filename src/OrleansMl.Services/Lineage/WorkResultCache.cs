using OrleansMl.Contracts.Lineage;
using OrleansMl.Contracts.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Lineage;

/// <summary>Finds work that did the same with the same inputs. It writes nothing.</summary>
public sealed class WorkResultCache(
    IGrainFactory grains,
    Derivations derivations,
    IServiceProvider provider
)
{
    /// <summary>What a piece of work would be made of now; null: its kind doesn't say, so that nothing is the same again.</summary>
    public async Task<Derivation?> DeriveAsync(
        WorkKind kind,
        string id,
        WorkSpec spec,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(kind);
        ArgumentNullException.ThrowIfNull(spec);
        var inputs = await kind.FindInputsAsync(provider, spec.Document, cancellationToken);
        return inputs is null
            ? null
            : new Derivation
            {
                Made = $"work/{id}",
                Operation = kind.Name,
                Hash = Derivations.HashOf([
                    kind.Name,
                    $"{kind.Options.Version}",
                    spec.Document,
                    .. inputs,
                ]),
                Inputs = inputs,
                By = spec.SubmittedBy,
            };
    }

    /// <summary>Finished work that did the same, as long as it is kept.</summary>
    public async Task<WorkSnapshot?> FindAsync(
        WorkKind kind,
        Derivation? derivation,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(kind);
        if (
            derivation is null
            || await derivations.FindAsync(derivation.Hash, cancellationToken) is not { } made
        )
            return null;
        var work = grains.GetGrain<IWorkGrain>(made.Made["work/".Length..]);
        return
            await work.GetAsync(cancellationToken)
                is { Phase: WorkPhase.Succeeded, Result: { } result } same
            && await kind.IsThereAsync(provider, result, cancellationToken)
            ? same
            : null;
    }
}
