using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Training.Online;

/// <summary>A version that an online run must continue from.</summary>
/// <param name="Since">Events that were published before this time are outdated; null if none are.</param>
internal sealed record ServedChange(ModelVersionId Version, DateTimeOffset? Since);
