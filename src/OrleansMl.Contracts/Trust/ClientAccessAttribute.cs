namespace OrleansMl.Contracts.Trust;

/// <summary>
/// Declares the permission that an Orleans client's token needs to call a grain method. An attribute on an interface is the default for all
/// methods of that interface. Clients cannot call methods without this attribute, including Orleans' own methods. Grains and silos can call
/// all methods.
/// </summary>
/// <param name="any">The token needs one of these permissions; <see cref="Permission.None"/> denies every client.</param>
/// <param name="scope">How access is checked for tokens that are restricted to specific models.</param>
[AttributeUsage(AttributeTargets.Interface | AttributeTargets.Method)]
public sealed class ClientAccessAttribute(Permission any, ClientScope scope = ClientScope.All)
    : Attribute
{
    /// <summary>One of these permissions is needed.</summary>
    public Permission Any { get; } = any;

    /// <summary>How access is checked for tokens that are restricted to specific models.</summary>
    public ClientScope Scope { get; } = scope;

    /// <summary>The action name that the audit log records, for example <c>model.alias.move</c>. If null, calls are not audited.</summary>
    public string? Action { get; init; }

    /// <summary>The resource type that the audit log records for calls to this grain, for example <c>model</c>.</summary>
    public string Kind { get; init; } = "model";

    /// <summary>
    /// If true, only callers with a role in the resource's own project may call the method, even if the resource is shared.
    /// </summary>
    public bool OwnerOnly { get; init; }
}
