namespace OrleansMl.Contracts.Deletion;

/// <summary>Identifies a resource of any kind.</summary>
/// <param name="Kind">One of <see cref="DeletionKinds"/>.</param>
/// <param name="Name">The name or ID. A version of a model or dataset is written as <c>churn@3</c>.</param>
[GenerateSerializer, Immutable]
[Alias("oml.ResourceRef")]
public sealed record ResourceRef([property: Id(0)] string Kind, [property: Id(1)] string Name)
{
    /// <summary>Describes the resource, for example as <c>feature view 'visits'</c>.</summary>
    public override string ToString() => $"{Kind.Replace('-', ' ')} '{Name}'";
}
