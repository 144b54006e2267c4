namespace OrleansMl.Console.ActionForms;

/// <summary>What a destructive action will do.</summary>
/// <param name="Component">The component that shows it.</param>
/// <param name="Parameters">The component's parameters.</param>
public sealed record ActionReview(Type Component, IDictionary<string, object> Parameters)
{
    /// <summary>Whether the dry run is still running. The page then asks again, and offers no confirmation yet.</summary>
    public bool IsPending { get; init; }
}
