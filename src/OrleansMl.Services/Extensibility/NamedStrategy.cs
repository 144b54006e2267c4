using OrleansMl.Contracts.Extensibility;

namespace OrleansMl.Services.Extensibility;

/// <summary>A host's strategy, with the name that jobs give in <c>strategy.name</c>.</summary>
public sealed record NamedStrategy(string Name, IFederatedStrategy Strategy);
