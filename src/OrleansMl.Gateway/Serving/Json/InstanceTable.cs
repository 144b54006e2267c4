using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Gateway.Serving.Json;

/// <summary>
/// Holds a request's instances, one column per input. Resolving a property name costs one comparison if instances share a property order,
/// otherwise one lookup.
/// </summary>
internal sealed class InstanceTable
{
    private const int MaxNamed = 20;

    private readonly ModelInputs _inputs;
    private readonly InstanceNames _instances;
    private readonly int _maxInstances;
    private readonly InstanceColumn[] _columns;
    private readonly List<CellNote> _unseen = [];

    // The input and name at each property position of the previous instance. The next instance most likely has the same order.
    private readonly int[] _order;
    private readonly byte[][] _names;

    // Per input: the last instance (1-based) that supplied it, and the offset of its value.
    private readonly int[] _given;
    private readonly int[] _starts;

    public InstanceTable(
        ModelInputs inputs,
        int maxInstances,
        TensorMemory memory,
        InstanceNames instances
    )
    {
        _inputs = inputs;
        _instances = instances;
        _maxInstances = maxInstances;
        _columns = new InstanceColumn[inputs.Count];
        _order = new int[inputs.Count];
        _names = new byte[inputs.Count][];
        _given = new int[inputs.Count];
        _starts = inputs.SharesColumns ? new int[inputs.Count] : [];
        for (var i = 0; i < _columns.Length; i++)
        {
            _columns[i] = new InstanceColumn(inputs[i], memory, _unseen, instances);
            _order[i] = i;
            _names[i] = inputs.Name(i);
        }
    }

    /// <summary>Categories not seen in training.</summary>
    public IReadOnlyList<CellNote> Unseen => _unseen;

    /// <summary>Consumes the array at the cursor.</summary>
    public IReadOnlyList<InferenceTensor> Read(ref JsonCursor cursor)
    {
        var count = 0;
        var rows = 1;
        var start = cursor.TokenStart;
        while (cursor.Reader.Read() && cursor.Reader.TokenType != JsonTokenType.EndArray)
        {
            if (count == _maxInstances)
                throw InstanceReader.WrongCount(count + 1, _maxInstances, _instances);
            if (cursor.Reader.TokenType == JsonTokenType.StartObject)
                ReadObject(ref cursor, count, rows);
            else if (_columns.Length == 1)
                _columns[0].Append(ref cursor, count, rows);
            else if (_inputs.HasOneColumn)
                ReadShared(ref cursor, count, rows);
            else
                throw new InvalidInputException(
                    $"{_instances.Of(count)}: expected an object with {Names()}, got {cursor.Reader.TokenType}."
                );
            // Estimate the row count from the first instance's size, so that columns grow in one step.
            if (++count == 1)
                rows = Math.Min(
                    _maxInstances,
                    1 + (cursor.Length / Math.Max(1, cursor.TokenStart - start))
                );
        }
        if (count == 0)
            throw InstanceReader.WrongCount(0, _maxInstances, _instances);
        var tensors = new InferenceTensor[_columns.Length];
        for (var i = 0; i < tensors.Length; i++)
            tensors[i] = _columns[i].ToTensor(count);
        return tensors;
    }

    private void ReadObject(ref JsonCursor cursor, int index, int rows)
    {
        var given = 0;
        var byInputName = _inputs.HasAmbiguousNames && UsesInputNames(cursor.Reader);
        for (
            var place = 0;
            cursor.Reader.Read() && cursor.Reader.TokenType == JsonTokenType.PropertyName;
            place++
        )
        {
            var input =
                !_inputs.HasAmbiguousNames
                && place < _order.Length
                && cursor.Reader.ValueTextEquals(_names[place])
                    ? _order[place]
                    : Find(ref cursor.Reader, place, index, byInputName);
            if (input < 0)
            {
                // The reader is at the name, so this skips the whole value.
                cursor.Reader.Skip();
                place--;
                continue;
            }
            if (_given[input] == index + 1)
                throw new InvalidInputException(
                    $"{_instances.Of(index)}: '{NameOf(input)}' is given twice."
                );
            _given[input] = index + 1;
            given++;
            cursor.Reader.Read();
            if (_starts.Length > 0)
                _starts[input] = cursor.TokenStart;
            _columns[input].Append(ref cursor, index, rows);
        }
        if (given < _columns.Length)
            FillIn(ref cursor, index, rows);
    }

    /// <summary>Gives a bare value to all inputs, such as a text's embedding and its n-grams.</summary>
    private void ReadShared(ref JsonCursor cursor, int index, int rows)
    {
        _given[0] = index + 1;
        _starts[0] = cursor.TokenStart;
        _columns[0].Append(ref cursor, index, rows);
        FillIn(ref cursor, index, rows);
    }

    /// <summary>Looks ahead through an object's keys, on a copy of the reader.</summary>
    private bool UsesInputNames(Utf8JsonReader reader)
    {
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            foreach (var name in _inputs.InputOnlyNames)
            {
                if (reader.ValueTextEquals(name))
                    return true;
            }
            reader.Skip();
        }
        return false;
    }

    /// <summary>Returns the input that a property names, or -1 for a column that the model ignores.</summary>
    private int Find(ref Utf8JsonReader reader, int place, int index, bool byInputName)
    {
        // Decode escaped names first, which throws on an invalid string.
        var key = reader.ValueIsEscaped
            ? System.Text.Encoding.UTF8.GetBytes(reader.GetString()!)
            : reader.ValueSpan;
        var input = _inputs.Find(key, out var name);
        if (byInputName)
            input = _inputs.FindByInputName(key);
        if (input < 0)
        {
            input = _inputs.FindConverted(reader.GetString()!);
            name = key.ToArray();
        }
        if (input < 0 && _inputs.Ignores(reader.GetString()!))
            return -1;
        if (input < 0)
            throw new InvalidInputException(
                $"{_instances.Of(index)}: unknown input '{reader.GetString()}'; expected {Names()}.{ColumnsHint()}"
            )
            {
                Cause = ErrorCauses.UnknownInput,
                Input = reader.GetString(),
            };
        if (place < _order.Length)
        {
            _order[place] = input;
            _names[place] = name!;
        }
        return input;
    }

    // Inputs backed by the same column share its value. Other absent inputs are missing values.
    private void FillIn(ref JsonCursor cursor, int index, int rows)
    {
        for (var i = 0; i < _columns.Length; i++)
        {
            if (_given[i] == index + 1)
                continue;
            var shared = _inputs.SharedWith(i);
            if (shared >= 0 && _given[shared] == index + 1)
            {
                var value = cursor.At(_starts[shared]);
                value.Reader.Read();
                _columns[i].Append(ref value, index, rows);
            }
            else if (!_columns[i].TryAppendMissing(rows))
            {
                var reason = TensorElements.NoMissing(_inputs[i].Signature.Datatype);
                throw new InvalidInputException(
                    $"{_instances.Of(index)}: the input '{NameOf(i)}' is missing. {char.ToUpperInvariant(reason[0])}{reason[1..]}. The model's inputs are {Names()}."
                )
                {
                    Cause = ErrorCauses.MissingValue,
                    Input = _columns[i].Name,
                };
            }
        }
    }

    // Where an input's name is another input's column, only column names say which one is meant.
    private string NameOf(int input) =>
        (_inputs.HasAmbiguousNames ? _inputs[input].Signature.Column : null)
        ?? _columns[input].Name;

    private string ColumnsHint() =>
        _inputs.Count == 1
        && _inputs[0].Signature is { Dimensions: not null, Shape: [_, > 1 and var width] }
            ? $" Send each example as an array of {width} values. To send values by name instead, import the model with --columns."
            : "";

    private string Names() =>
        string.Join(", ", _columns.Take(MaxNamed).Select((_, input) => $"'{NameOf(input)}'"))
        + (_columns.Length > MaxNamed ? $" and {_columns.Length - MaxNamed} more" : "");
}
