using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Services.Deletion.Planning;

/// <summary>A deletion that a retention policy calls for.</summary>
internal sealed record Expiry(DeletionPlan Plan, RetentionSetting Setting, bool IsPurged);
