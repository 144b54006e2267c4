using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Security;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Lineage;

/// <summary>Finds earlier tasks with the same operation and inputs. Read-only.</summary>
public sealed class WorkResultCache(
    IGrainFactory grains,
    Derivations derivations,
    IProjects projects,
    IServiceProvider provider
)
{
    /// <summary>Resolves a task's current inputs. Returns null if its kind declares none, in which case results are never reused.</summary>
    /// <exception cref="Contracts.Trust.AccessRefusedException">The task uses a resource outside its project.</exception>
    public async Task<Derivation?> DeriveAsync(
        WorkKind kind,
        string id,
        WorkSpec spec,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(kind);
        ArgumentNullException.ThrowIfNull(spec);

        projects.RequireNoProjectName(id);
        projects.Require(id, kind.GetUses(spec.Document, []));
        var inputs = await kind.FindInputsAsync(provider, spec.Document, cancellationToken);
        projects.Require(id, kind.GetUses(spec.Document, inputs ?? []));

        return inputs is null
            ? null
            : new Derivation
            {
                Made = $"work/{id}",
                Operation = kind.Name,
                Hash = HashOf(kind, id, spec.Document, inputs),
                Inputs = inputs,
                By = spec.SubmittedBy,
            };
    }

    /// <summary>Returns the cache key of a task's document and resolved inputs.</summary>
    internal string HashOf(
        WorkKind kind,
        string id,
        string document,
        IReadOnlyList<string> inputs
    ) =>
        Derivations.HashOf([
            kind.Name,
            $"{kind.Options.Version}",
            document,
            .. inputs,
            .. projects.CacheScopeOf(id),
        ]);

    /// <summary>Finds an identical completed task that is still retained.</summary>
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
            && await kind.IsReusableAsync(provider, result, cancellationToken)
            && !await PrecedesErasureAsync(same, derivation, cancellationToken)
            ? same
            : null;
    }

    // An erasure changes a version's rows, but not its number.
    private async Task<bool> PrecedesErasureAsync(
        WorkSnapshot task,
        Derivation derivation,
        CancellationToken cancellationToken
    )
    {
        foreach (var input in derivation.Inputs)
        {
            if (
                input.Split('/') is ["data", var name]
                && DatasetVersionId.TryParse(name, null, out var id)
                && (
                    await grains
                        .GetGrain<IDatasetGrain>(id.Name)
                        .GetVersionAsync(id.Version, cancellationToken)
                )?.ErasedAt > task.SubmittedAt
            )
                return true;
        }
        return false;
    }
}
