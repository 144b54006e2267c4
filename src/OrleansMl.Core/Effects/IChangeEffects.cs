using OrleansMl.Contracts.Effects;

namespace OrleansMl.Core.Effects;

/// <summary>Finds how a change affects the dependents of a resource. The result is the same before and after the change.</summary>
public interface IChangeEffects
{
    /// <summary>Returns null if no dependent is affected. A failed check is reported as an effect, since the change may be committed.</summary>
    Task<IReadOnlyList<ChangeEffect>?> FindAsync(
        ResourceChange change,
        CancellationToken cancellationToken
    );
}
