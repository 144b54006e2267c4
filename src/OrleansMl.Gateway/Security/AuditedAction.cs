namespace OrleansMl.Gateway.Security;

/// <summary>Endpoint metadata that enables auditing.</summary>
/// <param name="Action">The dotted action name; null if deliberately not audited.</param>
/// <param name="Kind">The kind of resource changed, for example <c>model</c>.</param>
/// <param name="Value">The route value that names the resource, if any.</param>
public sealed record AuditedAction(string? Action, string Kind, string? Value);
