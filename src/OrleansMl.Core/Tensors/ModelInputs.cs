using System.Runtime.CompilerServices;
using System.Text;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Tensors;

/// <summary>A model's inputs, found by the names that people know them by: the input's, or that of the data set's column. Immutable.</summary>
public sealed class ModelInputs
{
    // Made once for a signature, which is remembered for as long as its version is called.
    private static readonly ConditionalWeakTable<ModelSignature, ModelInputs> Made = [];

    private readonly ModelInput[] _inputs;
    private readonly byte[][] _names;
    private readonly int[] _shares;
    private readonly Dictionary<byte[], int>.AlternateLookup<ReadOnlySpan<byte>> _places;

    // Inputs whose own name is the column of another input, and the names that show that a request uses input names.
    private readonly Dictionary<byte[], int> _shadowed = new(Utf8Names.Comparer);
    private readonly List<string> _inputOnlyNames = [];

    private ModelInputs(ModelSignature signature)
    {
        // What has a default belongs to a call, not to its rows; it comes last.
        _inputs =
        [
            .. signature
                .Inputs.TakeWhile(input => !input.Optional)
                .Select(input => new ModelInput(input)),
        ];
        _names = [.. _inputs.Select(input => Encoding.UTF8.GetBytes(input.Signature.Name))];
        _shares = new int[_inputs.Length];
        var places = new Dictionary<byte[], int>(_inputs.Length, Utf8Names.Comparer);
        var byColumn = new Dictionary<string, int>(_inputs.Length);
        for (var i = 0; i < _names.Length; i++)
        {
            _shares[i] = byColumn.TryAdd(ColumnOf(i), i) ? -1 : byColumn[ColumnOf(i)];
            SharesColumns |= _shares[i] >= 0;
            places.TryAdd(Encoding.UTF8.GetBytes(ColumnOf(i)), i);
        }

        // An exact column name wins over an input's name, which may be a normalized form of another column.
        var shadowed = new HashSet<string>();
        for (var i = 0; i < _names.Length; i++)
        {
            var name = _inputs[i].Signature.Name;
            if (name == ColumnOf(i) || !byColumn.ContainsKey(name))
                places[_names[i]] = i;
            else if (shadowed.Add(name))
                _shadowed[_names[i]] = i;
        }

        for (var i = 0; i < _names.Length; i++)
        {
            var name = _inputs[i].Signature.Name;
            if (shadowed.Contains(ColumnOf(i)) && !byColumn.ContainsKey(name))
                _inputOnlyNames.Add(name);
        }
        _places = places.GetAlternateLookup<ReadOnlySpan<byte>>();
    }

    /// <summary>How many.</summary>
    public int Count => _inputs.Length;

    /// <summary>One, in the signature's order.</summary>
    public ModelInput this[int place] => _inputs[place];

    /// <summary>Those of a signature.</summary>
    public static ModelInputs Of(ModelSignature signature) =>
        Made.GetValue(signature, static s => new ModelInputs(s));

    /// <summary>An input's name as UTF-8, not to be changed.</summary>
    public byte[] Name(int place) => _names[place];

    /// <summary>The place of the input that a name means; -1: none.</summary>
    /// <param name="name">UTF-8: the input's name, or its column's.</param>
    /// <param name="known">The same name, to remember; not to be changed.</param>
    public int Find(ReadOnlySpan<byte> name, out byte[]? known) =>
        _places.TryGetValue(name, out known, out var place) ? place : -1;

    /// <summary>Finds an input like <see cref="Find"/>, but prefers an input's own name to another input's column.</summary>
    public int FindByInputName(ReadOnlySpan<byte> name) =>
        _shadowed.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out var place)
            ? place
            : Find(name, out _);

    /// <summary>Finds the input of an imported model whose converter changed a column's name, as in <c>monthly_fee</c>; -1: none.</summary>
    public int FindConverted(string column) =>
        Find(Encoding.UTF8.GetBytes(ImportedColumns.InputNameOf(column)), out _)
            is >= 0
                and var place
        && ImportedColumns.IsUnassigned(_inputs[place].Signature)
            ? place
            : -1;

    /// <summary>Whether a name is both an input's name and another input's column, as <c>margin</c> can be with the columns <c>margin %</c> and <c>margin</c>.</summary>
    public bool HasAmbiguousNames => _shadowed.Count > 0;

    /// <summary>Names such as <c>margin_2</c> that show that a row uses input names, not column names, where the two are ambiguous.</summary>
    public IReadOnlyList<string> InputOnlyNames => _inputOnlyNames;

    /// <summary>Whether several inputs were trained on one column.</summary>
    public bool SharesColumns { get; }

    /// <summary>The first input that was trained on the same column, whose value this one gets where it is given none; -1: it has its own.</summary>
    public int SharedWith(int place) => _shares[place];

    private string ColumnOf(int place) =>
        _inputs[place].Signature.Column ?? _inputs[place].Signature.Name;
}
