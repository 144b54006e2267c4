namespace OrleansMl.Learners.Detection;

/// <summary>Follows runs of equal and of rising values, which reveal stuck sensors and running totals.</summary>
internal sealed class ValueRuns
{
    /// <summary>The number of changes that show how long a key's values usually last.</summary>
    private const int LeastChanges = 50;

    /// <summary>A stuck value lasts this many times as long as any recent one, and <see cref="Allowance"/> events more.</summary>
    private const int Multiple = 3;
    private const int Allowance = 2;
    private const int MaxGrowth = 2;
    private const float Retention = 0.9999f;
    private const int RisesOfCounter = 500;

    /// <summary>The longest recent runs of zeros and of other values. Many series rest at zero, and nowhere else.</summary>
    private readonly float[] _longest = [1, 1];
    private double _value;
    private int _length;
    private int _changes;
    private int _rises;
    private bool _isReported;

    /// <summary>False for a series that is nearly constant, in which any change is far from the forecast.</summary>
    public bool Varies => _changes >= LeastChanges;

    public bool LooksLikeCounter => _rises >= RisesOfCounter;

    /// <summary>Whether a value makes the current run too long, and no alarm has covered that run.</summary>
    public bool GetsStuck(double value, int? stuckAfter) =>
        value == _value
        && !_isReported
        && (
            stuckAfter is { } limit
                ? limit > 0 && _length + 1 >= limit
                : Varies && _length + 1 >= Limit
        );

    /// <summary>Whether a value continues a run that was reported and is unusually long.</summary>
    public bool StaysStuck(double value) =>
        value == _value && _isReported && Varies && _length >= Limit;

    private float Limit =>
        Multiple * (_value == 0 ? Math.Max(_longest[0], _longest[1]) : _longest[1]) + Allowance;

    public void Add(double value, bool isReported)
    {
        if (value != _value)
        {
            // One stuck period must not hide the next, but regular ones become normal.
            ref var longest = ref _longest[_value == 0 ? 0 : 1];
            var length =
                Varies && _length >= Limit ? Math.Min(_length, MaxGrowth * longest) : _length;
            longest = Math.Max(Retention * longest, length);
            _changes = Math.Min(_changes + 1, LeastChanges);
            _rises = value > _value ? Math.Min(_rises + 1, RisesOfCounter) : 0;
            _value = value;
            _length = 0;
            _isReported = false;
        }
        _length = Math.Min(_length + 1, int.MaxValue - 1);
        _isReported |= isReported;
    }

    public void Write(BinaryWriter writer)
    {
        writer.WriteAll<float>(_longest);
        writer.Write(_value);
        writer.WriteAll<int>([_length, _changes, _rises]);
        writer.Write(_isReported);
    }

    public void Read(BinaryReader reader)
    {
        reader.ReadAll<float>(_longest);
        _value = reader.ReadDouble();
        _length = reader.ReadInt32();
        _changes = reader.ReadInt32();
        _rises = reader.ReadInt32();
        _isReported = reader.ReadBoolean();
    }
}
