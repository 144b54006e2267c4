using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Tensors;
using OrleansMl.Updates.Values;

namespace OrleansMl.Labeling.Documents;

/// <summary>
/// Converts values to class indexes. A value is a class name or, unless a class is itself named by an integer, an index from 0.
/// </summary>
public sealed class LabelClasses
{
    /// <summary>The vote of a function that abstains, and the label of an unlabeled row.</summary>
    public const short None = -1;

    private const string DefaultNone = "-1";
    private const int MaxShown = 60;

    private readonly Dictionary<string, short> _indexes = [];
    private readonly bool _acceptsIndexes;

    /// <summary>Creates the conversion for distinct class names.</summary>
    public LabelClasses(IReadOnlyList<string> names)
    {
        Names = names;
        _acceptsIndexes = !names.Any(name =>
            long.TryParse(name, CultureInfo.InvariantCulture, out _)
        );
        for (short i = 0; i < names.Count; i++)
        {
            _indexes[names[i]] = i;
            if (_acceptsIndexes)
                _indexes[i.ToString(CultureInfo.InvariantCulture)] = i;
        }
    }

    /// <summary>The class names, by index.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>Returns the index for a class name or index; null if the value is neither.</summary>
    public short? Find(string value) => _indexes.TryGetValue(value, out var index) ? index : null;

    /// <summary>
    /// Returns the index for a model's class. A binary model says true and false, whichever words it was trained on. An integer is
    /// never taken as an index, because the model may number its classes differently.
    /// </summary>
    public short? FindPredicted(string label)
    {
        if (_indexes.TryGetValue(label, out var index) && Names[index] == label)
            return index;

        if (!bool.TryParse(label, out var value))
            return null;

        // A single letter needs its opposite: F means false among T and F, but not among M and F.
        var hasOpposite = Names.Any(name => BooleanText.Read(name) == !value);
        var match = Names
            .Where(name => BooleanText.Read(name) == value)
            .Where(name => hasOpposite || name.Length > 1 || char.IsDigit(name[0]))
            .MaxBy(name => name.Length);
        return match is null ? null : Find(match);
    }

    /// <summary>Converts a column of votes or labels. Missing values become <see cref="None"/>.</summary>
    /// <param name="values">A batch of its values.</param>
    /// <param name="none">The value that stands for no class; null: -1, unless that is a class.</param>
    /// <param name="indexes">Receives one index per row.</param>
    /// <exception cref="InvalidInputException">A value is not a class.</exception>
    public void Convert(DatasetColumn column, ColumnBatch values, string? none, Span<short> indexes)
    {
        none ??= _indexes.ContainsKey(DefaultNone) ? null : DefaultNone;
        for (var row = 0; row < indexes.Length; row++)
        {
            var text = RowId.TextOf(column, values, row);
            if (string.IsNullOrEmpty(text) || text == none)
                indexes[row] = None;
            else if (values.Booleans is { } flags)
                indexes[row] = OfBoolean(column, flags[row], none);
            else
                indexes[row] = Find(text) ?? throw NotAClass(column, text);
        }
    }

    // A column of yes and no, or of 1 and 0, may have been imported as booleans.
    private short OfBoolean(DatasetColumn column, bool value, string? none)
    {
        var spelled = CategoryText.Of(column, value);
        if (spelled == none)
            return None;

        var digit = value ? "1" : "0";
        return Find(spelled)
            ?? Find(CategoryText.Of(null, value))
            ?? (Names.Contains(digit) ? Find(digit) : null)
            ?? throw NotAClass(column, spelled);
    }

    private InvalidInputException NotAClass(DatasetColumn column, string text) =>
        new(
            $"'{column.Name}' has the value '{(text.Length > MaxShown ? $"{text[..MaxShown]}..." : text)}', which is not a class: expected one of {string.Join(", ", Names.Take(20))}{(_acceptsIndexes ? $", or a class index from 0 to {Names.Count - 1}" : "")}. Correct the value, or add it to the 'classes' list."
        );
}
