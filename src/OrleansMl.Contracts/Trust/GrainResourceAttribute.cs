namespace OrleansMl.Contracts.Trust;

/// <summary>Declares which project a client's grain call concerns. An attribute on a method replaces the one on its interface.</summary>
[AttributeUsage(AttributeTargets.Interface | AttributeTargets.Method)]
public sealed class GrainResourceAttribute : Attribute
{
    /// <summary>Declares that the grain's key is the name of a resource. Any suffix that begins with <c>@</c> is ignored.</summary>
    public GrainResourceAttribute(ResourceKind kind) =>
        (Target, Kind) = (AccessTarget.Resource, kind);

    /// <summary>Declares that the grain's key is not the name of a resource.</summary>
    public GrainResourceAttribute(AccessTarget target) => Target = target;

    /// <summary>How the project is determined.</summary>
    public AccessTarget Target { get; }

    /// <summary>The kind of resource that the grain's key names. Used only with <see cref="AccessTarget.Resource"/>.</summary>
    public ResourceKind Kind { get; }
}
