using OrleansMl.Contracts;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Core.Documents;

/// <summary>A validation error in a configuration.</summary>
/// <param name="Line">Line in the YAML, from 1.</param>
/// <param name="Column">Column in that line, from 1.</param>
/// <param name="Path">The key, for example <c>input_features[0].encoder.channels</c>; empty for the document.</param>
/// <param name="Message">The expected and actual values and the remedy.</param>
public sealed record DocumentError(int Line, int Column, string Path, string Message)
{
    /// <inheritdoc cref="ApiErrorDetail.Key"/>
    public string? Key { get; init; }

    /// <summary>Formats the location, key and message as one line.</summary>
    public override string ToString() =>
        Path.Length == 0
            ? $"line {Line}, column {Column}: {Message}"
            : $"line {Line}, column {Column}: {Path}: {Message}";

    /// <summary>Creates an exception whose message lists every error, one per line.</summary>
    internal static InvalidInputException ToExceptionListingAll(
        string what,
        IReadOnlyList<DocumentError> errors
    ) =>
        new(
            $"the {what} has {(errors.Count == 1 ? "an error" : $"{errors.Count} errors")}:\n{string.Join('\n', errors.Select(error => $"  {error}"))}"
        );

    /// <summary>Creates an exception with the first error in its message and every error, with its location, in its details.</summary>
    /// <param name="what">The document, for example <c>training configuration</c>.</param>
    /// <param name="errors">At least one.</param>
    public static InvalidInputException ToException(
        string what,
        IReadOnlyList<DocumentError> errors
    )
    {
        ArgumentNullException.ThrowIfNull(errors);
        return new(
            $"Invalid {what}{(errors.Count == 1 ? "" : $" ({errors.Count} errors, showing the first)")}: {errors[0]}"
        )
        {
            Details =
            [
                .. errors.Select(error => new ApiErrorDetail
                {
                    Line = error.Line,
                    Column = error.Column,
                    Path = error.Path.Length == 0 ? null : error.Path.TrimStart('.'),
                    Key = error.Key,
                    Problem = error.Path.Length == 0 ? null : error.Message,
                    Message =
                        error.Path.Length == 0 ? error.Message : $"{error.Path}: {error.Message}",
                }),
            ],
        };
    }
}
