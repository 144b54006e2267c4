using OrleansMl.Core.Datasets.Arrays;
using ParquetSharp;
using ParquetSharp.Schema;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>Assembles the nested lists of one column chunk into tensors, from its repetition and definition levels. Not thread-safe.</summary>
internal sealed class ParquetLists
{
    private const int Entries = 4_096;

    private readonly short[] _definitions = new short[Entries];
    private readonly short[] _repetitions = new short[Entries];
    private readonly TensorBuilder _builder = new();
    private readonly ColumnReader _reader;
    private readonly int _maxElements;
    private readonly short _present;

    /// <summary>For each dimension, the definition level from which its list has an element.</summary>
    private readonly List<int> _filled = [];
    private readonly Action<int> _add;
    private readonly Func<int> _read;
    private int _count;
    private int _next;
    private int _value;

    public ParquetLists(ColumnReader reader, bool isUnsigned, int maxElements)
    {
        _reader = reader;
        _maxElements = maxElements;
        _present = reader.ColumnDescriptor.MaxDefinitionLevel;
        var level = _present;
        for (Node? node = reader.ColumnDescriptor.SchemaNode; level > 0; node = node.Parent)
        {
            if (node!.Repetition is Repetition.Repeated)
                _filled.Insert(0, level);
            if (node.Repetition is not Repetition.Required)
                level--;
        }

        (_read, _add) = reader switch
        {
            ColumnReader<bool> flags => Bind(flags, value => _builder.Add(value ? 1L : 0L)),
            ColumnReader<int> integers => Bind(integers, value =>
                _builder.Add(isUnsigned ? (uint)value : (long)value)
            ),
            ColumnReader<long> integers => Bind(integers, value => AddInteger(value, isUnsigned)),
            ColumnReader<float> floats => Bind(floats, value => _builder.Add((double)value)),
            _ => Bind((ColumnReader<double>)reader, _builder.Add),
        };
    }

    /// <summary>Why the last row is no tensor; null if it is one, or is missing.</summary>
    public string? Problem => _builder.Problem;

    /// <summary>Reads the next row. Returns null if it is missing or has a <see cref="Problem"/>.</summary>
    public TensorCell? ReadRow()
    {
        _builder.Reset();
        if (!HasEntry())
            _builder.Reject("no data, although the file's footer declares it");
        else if (_definitions[_next] < _filled[0] - 1)
        {
            _next++;
            return null;
        }

        while (Problem is null && HasEntry() && (_builder.Depth == 0 || _repetitions[_next] > 0))
            AddEntry(_repetitions[_next], _definitions[_next++]);
        CloseTo(0);
        return _builder.Build();
    }

    private void AddEntry(int repetition, int definition)
    {
        CloseTo(repetition);
        while (
            Problem is null
            && _builder.Depth < _filled.Count
            && definition >= _filled[_builder.Depth] - 1
        )
            _builder.Open();

        if (_builder.Length == _maxElements)
            _builder.Reject(
                Invariant(
                    $"more than {_maxElements:N0} elements (Data:{nameof(DataOptions.MaxBytesPerValue)})"
                )
            );
        else if (definition == _present)
            _add(_value++);
        else if (Problem is null && definition != _filled[_builder.Depth - 1] - 1)
            _builder.Reject("a list with a missing element");
    }

    private void AddInteger(long value, bool isUnsigned)
    {
        if (isUnsigned && value < 0)
            _builder.Reject($"an integer above {long.MaxValue}");
        _builder.Add(value);
    }

    private void CloseTo(int depth)
    {
        while (Problem is null && _builder.Depth > depth)
            _builder.Close();
    }

    private bool HasEntry()
    {
        if (_next == _count && _reader.SkipEmptyPages())
        {
            _count = _read();
            _next = 0;
            _value = 0;
        }
        return _next < _count;
    }

    private (Func<int> Read, Action<int> Add) Bind<T>(ColumnReader<T> reader, Action<T> add)
        where T : unmanaged
    {
        var values = new T[Entries];
        return (
            () => (int)reader.ReadBatch(Entries, _definitions, _repetitions, values, out _),
            index => add(values[index])
        );
    }
}
