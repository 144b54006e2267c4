using System.Runtime.CompilerServices;
using System.Text;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Tensors;

/// <summary>Looks up a model's inputs by input name or dataset column name. Immutable.</summary>
public sealed class ModelInputs
{
    // Cached per signature, which stays alive while its version receives requests.
    private static readonly ConditionalWeakTable<ModelSignature, ModelInputs> Cache = [];

    private readonly ModelInput[] _inputs;
    private readonly byte[][] _names;
    private readonly int[] _shares;
    private readonly Dictionary<byte[], int>.AlternateLookup<ReadOnlySpan<byte>> _places;

    // Inputs whose own name is the column of another input, and the names that show that a request uses input names.
    private readonly Dictionary<byte[], int> _shadowed = new(Utf8Names.Comparer);
    private readonly List<string> _inputOnlyNames = [];

    private readonly HashSet<string> _ignored;

    private ModelInputs(ModelSignature signature)
    {
        _ignored = [.. signature.IgnoredColumns ?? []];

        // Optional inputs apply per request, not per row, and are listed last.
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

        HasOneColumn = byColumn.Count == 1;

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

    public int Count => _inputs.Length;

    /// <summary>Gets an input by its index in the signature.</summary>
    public ModelInput this[int place] => _inputs[place];

    public static ModelInputs Of(ModelSignature signature) =>
        Cache.GetValue(signature, static s => new ModelInputs(s));

    /// <summary>Returns an input's UTF-8 name. Do not modify the array.</summary>
    public byte[] Name(int place) => _names[place];

    /// <summary>Returns the index of the named input, or -1.</summary>
    /// <param name="name">UTF-8: the input's name, or its column's.</param>
    /// <param name="known">A copy of the name that the caller may retain but must not modify.</param>
    public int Find(ReadOnlySpan<byte> name, out byte[]? known) =>
        _places.TryGetValue(name, out known, out var place) ? place : -1;

    /// <summary>Returns whether a name is that of a training column which the model does not use.</summary>
    public bool Ignores(string column) => _ignored.Contains(column);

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

    /// <summary>Whether all inputs were trained on the same column.</summary>
    public bool HasOneColumn { get; }

    /// <summary>Returns the first input trained on the same column, whose value is this input's fallback; -1 if there is none.</summary>
    public int SharedWith(int place) => _shares[place];

    private string ColumnOf(int place) =>
        _inputs[place].Signature.Column ?? _inputs[place].Signature.Name;
}
