using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Client.Typed;

/// <summary>Writes and parses the ID of one row's prediction, which is the request's ID and the row's index.</summary>
internal static class PredictionIds
{
    public static string? Format(string? request, int row) =>
        row == 0 || request is null
            ? request
            : string.Create(CultureInfo.InvariantCulture, $"{request}.{row}");

    /// <exception cref="InvalidInputException">The ID is null or malformed.</exception>
    public static (PredictionId Id, int Row) Parse(string? text, string name)
    {
        if (text is null)
            throw new InvalidInputException(
                $"The prediction has no ID. Call TrackOutcomesAsync for the model '{name}', and request no version number."
            );

        var parts = text.Split('.', 2);
        var row = 0;
        return
            PredictionId.TryParse(parts[0], null, out var id)
            && (
                parts.Length == 1
                || int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out row)
            )
            ? (id, row)
            : throw new InvalidInputException(
                $"Expected the Id of a prediction, such as 7-3-19ab3c4d5e6-9f3a01c2b4d5e6f7, got '{text}'."
            );
    }
}
