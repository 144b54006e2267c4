namespace OrleansMl.Contracts.Trust;

/// <summary>
/// Declares the permission that an Orleans client's token needs to call a grain method. On an interface, it applies to methods without their
/// own attribute. Clients cannot call methods that have none, or any of Orleans' own methods; grains and silos can call all methods.
/// </summary>
/// <param name="any">The token needs one of these permissions; <see cref="Permission.None"/> denies every client.</param>
/// <param name="scope">How a token that is limited to some models is authorized.</param>
[AttributeUsage(AttributeTargets.Interface | AttributeTargets.Method)]
public sealed class ClientAccessAttribute(Permission any, ClientScope scope = ClientScope.All)
    : Attribute
{
    /// <summary>One of these permissions is needed.</summary>
    public Permission Any { get; } = any;

    /// <summary>How a token that is limited to some models is authorized.</summary>
    public ClientScope Scope { get; } = scope;

    /// <summary>The audit log's action, for example <c>model.alias.move</c>; null: calls are not recorded.</summary>
    public string? Action { get; init; }

    /// <summary>The resource type that the grain's key identifies in the audit log, for example <c>model</c>.</summary>
    public string Kind { get; init; } = "model";

    /// <summary>Whether projects that the resource is shared with are denied, although the method needs only Read or Predict.</summary>
    public bool OwnerOnly { get; init; }
}
