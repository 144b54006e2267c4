using System.Runtime.ExceptionServices;

namespace OrleansMl.Client.Typed.Rules;

/// <summary>What the rule returned for one row.</summary>
/// <param name="Text">The value as a request sends it; null if the rule failed.</param>
internal readonly record struct RuleValue<TLabel>(
    TLabel Value,
    string? Text,
    ExceptionDispatchInfo? Error
);
