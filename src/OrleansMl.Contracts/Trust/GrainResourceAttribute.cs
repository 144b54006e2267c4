namespace OrleansMl.Contracts.Trust;

/// <summary>
/// Tells the access check how to find the project that a client's grain call applies to. If both a method and its interface have this attribute, the
/// method's attribute applies.
/// </summary>
[AttributeUsage(AttributeTargets.Interface | AttributeTargets.Method)]
internal sealed class GrainResourceAttribute : Attribute
{
    /// <summary>
    /// Declares that the grain's key is the name of a resource. Everything from an <c>@</c> onwards is ignored, so <c>churn@7</c> refers
    /// to <c>churn</c>.
    /// </summary>
    public GrainResourceAttribute(ResourceKind kind)
    {
        Target = AccessTarget.Resource;
        Kind = kind;
    }

    /// <summary>Declares that the grain's key is not the name of a resource.</summary>
    public GrainResourceAttribute(AccessTarget target) => Target = target;

    /// <summary>How the access check finds the project that the call applies to.</summary>
    public AccessTarget Target { get; }

    /// <summary>
    /// The kind of resource identified by the grain's key. The kind is used only if <see cref="Target"/> is
    /// <see cref="AccessTarget.Resource"/>.
    /// </summary>
    public ResourceKind Kind { get; }
}
