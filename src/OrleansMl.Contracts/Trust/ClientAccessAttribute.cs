namespace OrleansMl.Contracts.Trust;

/// <summary>
/// Declares the permission that an Orleans client's token needs to call a grain method. An attribute on an interface is the default
/// for all methods of that interface. Clients cannot call a method that lacks this attribute, even one that is built into Orleans.
/// Grains and silos can call all methods.
/// </summary>
/// <param name="any">The permissions that allow the call. The client's token needs at least one of them. The value
/// <see cref="Permission.None"/> denies access to every client.</param>
/// <param name="scope">How access is checked for tokens that are restricted to specific models.</param>
[AttributeUsage(AttributeTargets.Interface | AttributeTargets.Method)]
internal sealed class ClientAccessAttribute(Permission any, ClientScope scope = ClientScope.All)
    : Attribute
{
    /// <summary>The permissions that allow the call. The client's token needs at least one of them.</summary>
    public Permission Any { get; } = any;

    /// <summary>How access is checked for tokens that are restricted to specific models.</summary>
    public ClientScope Scope { get; } = scope;

    /// <summary>
    /// The action name that the audit log records, for example <c>model.alias.move</c>. If the action name is null, calls to the method are
    /// not audited.
    /// </summary>
    public string? Action { get; init; }

    /// <summary>The resource type that the audit log records for calls to this grain, for example <c>model</c>.</summary>
    public string Kind { get; init; } = "model";

    /// <summary>
    /// Whether the method is restricted to callers with a role in the project that owns the resource. If true, other projects cannot call
    /// the method, even if the resource is shared with them.
    /// </summary>
    public bool OwnerOnly { get; init; }
}
