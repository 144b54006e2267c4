namespace OrleansMl.Client.Serving;

/// <summary>A model version and its loading state, as listed in the model repository's index.</summary>
/// <param name="Name">The model.</param>
/// <param name="Version">The version's number.</param>
/// <param name="State">The version's loading state: <c>READY</c>, <c>LOADING</c> or <c>UNAVAILABLE</c>.</param>
/// <param name="Reason">The reason why the version is not ready, or an empty string if the version is ready.</param>
public sealed record RepositoryEntry(string Name, string Version, string State, string Reason);
