using System.Text.Json;
using OrleansMl.Contracts;

namespace OrleansMl.Core.Work;

/// <summary>The parts of a task's result that lists and pages show.</summary>
/// <param name="Subject">The resource that the task produced, which replaces the subject from its document.</param>
/// <param name="Rejection">The reason why a task that succeeded rejected its input.</param>
/// <param name="Warnings">Shown on the task's page.</param>
public sealed record WorkOutcome(
    string? Subject = null,
    string? Rejection = null,
    IReadOnlyList<string>? Warnings = null
)
{
    /// <summary>Creates a <see cref="WorkTraits.ReadOutcome"/> from a function of the typed result.</summary>
    public static Func<string, WorkOutcome?> From<TResult>(Func<TResult, WorkOutcome> describe) =>
        json =>
        {
            try
            {
                return
                    JsonSerializer.Deserialize<TResult>(json, ContractsJson.Options) is { } result
                    ? describe(result)
                    : null;
            }
            catch (JsonException)
            {
                // An unreadable result must not keep its task from loading.
                return null;
            }
        };
}
