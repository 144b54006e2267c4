using OrleansMl.Contracts;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Labeling;

namespace OrleansMl.Labeling.Manual.Ledger;

/// <summary>Resolves the rows and classes that people name.</summary>
/// <param name="labeling">The labeling.</param>
/// <param name="dataset">The dataset version, for messages.</param>
/// <param name="exists">Whether a row can be labeled.</param>
public sealed class LabelValidator(
    LabelingSnapshot labeling,
    string dataset,
    Func<RowId, bool> exists
)
{
    private const int MaxQuoted = 80;
    private const int MaxListedClasses = 20;

    /// <summary>Returns whether a row can be labeled.</summary>
    public bool Exists(RowId row) => exists(row);

    /// <summary>Returns the row that has this ID, or this value in the only key column; null if there is none.</summary>
    public RowId? FindRow(string text)
    {
        ArgumentNullException.ThrowIfNull(text);

        var hasPrefix = text.StartsWith(LabelColumns.RowPrefix, StringComparison.Ordinal);
        var digits = hasPrefix ? text[LabelColumns.RowPrefix.Length..] : text;
        if (RowId.TryParse(digits, out var id) && exists(id))
            return id;
        if (labeling.Key.Count > 1)
            return null;

        id = RowId.Of([text]);
        return exists(id) ? id : null;
    }

    /// <summary>Creates the error for a row that does not exist.</summary>
    public InvalidInputException UnknownRow(string text) =>
        new(
            $"row '{RowText.Shorten(text, MaxQuoted)}' was not found in {dataset}. Expected a row ID or the row's key ({RowText.Shorten(string.Join(", ", labeling.Key), MaxQuoted)}). You can get row IDs from 'oml labeling next' or from an export."
        );

    /// <summary>Returns the edit for a change to an existing row.</summary>
    /// <exception cref="InvalidInputException">The label is unknown, missing or superfluous.</exception>
    public LabelEdit ToEdit(RowId row, string annotator, LabelAction action, string? label)
    {
        if (!Enum.IsDefined(action))
            throw UnknownAction($"{action}");
        if (action is LabelAction.Label or LabelAction.Decide)
            return new LabelEdit(row, annotator, action, FindClass(label ?? ""));

        return label is null
            ? new LabelEdit(row, annotator, action, null)
            : throw new InvalidInputException(
                $"the action '{action.ToString().ToLowerInvariant()}' does not accept a label, got '{RowText.Shorten(label, MaxQuoted)}'. Remove the label."
            );
    }

    /// <summary>Creates the error for an action that does not exist.</summary>
    public static InvalidInputException UnknownAction(string text) =>
        new(
            $"expected the action 'label', 'skip', 'remove', 'decide' or 'reopen', got '{RowText.Shorten(text, MaxQuoted)}'."
        );

    // Spreadsheets turn 'true' into 'TRUE', and an export puts an apostrophe before a class that looks like a formula.
    private string FindClass(string label)
    {
        foreach (var name in labeling.Classes)
            if (name == label)
                return name;

        var plain = CsvText.RemoveGuard(label.AsSpan().Trim()).ToString();
        var similar = labeling
            .Classes.Where(name => name.Equals(plain, StringComparison.OrdinalIgnoreCase))
            .ToList();
        if (similar.Count == 1 || similar.Contains(plain))
            return similar.Count == 1 ? similar[0] : plain;

        var more = labeling.Classes.Count > MaxListedClasses ? ", …" : "";
        throw new InvalidInputException(
            $"expected one of the classes {string.Join(", ", labeling.Classes.Take(MaxListedClasses))}{more}, got '{RowText.Shorten(label, MaxQuoted)}'. Correct the label, or add the class to the labeling definition '{labeling.Name}'."
        );
    }
}
