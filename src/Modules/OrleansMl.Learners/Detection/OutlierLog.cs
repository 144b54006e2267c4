using System.Runtime.InteropServices;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Learners.Detection;

/// <summary>Remembers how a key's last excursions began, to distinguish rare outliers from faults, new patterns and heavy tails.</summary>
internal sealed class OutlierLog
{
    private const long Day = 86_400_000;
    private const long Week = 7 * Day;
    private const int Capacity = 8;

    /// <summary>The fraction by which the errors of recurring outliers may differ.</summary>
    private const double Similarity = 0.3;

    /// <summary>The number of earlier outliers at the same time that make a pattern.</summary>
    private const int Recurrences = 2;

    /// <summary>This many different outliers on one side within <see cref="TailEvents"/> events are a heavy tail.</summary>
    private const int TailOutliers = 2;
    private const int TailEvents = 1500;

    /// <summary>The <see cref="Assessment.Gap"/> beyond which outliers are no part of a tail, however frequent they are.</summary>
    private const double RemoteGap = 8;

    /// <summary>After this many recent outliers within a factor of its size, an outlier raises no alarm.</summary>
    private const int FamiliarOutliers = 4;
    private const double FamiliarFactor = 2;

    /// <summary>A value that makes up more than this fraction of the events is a state, and not a fault.</summary>
    private const float FaultFraction = 0.1f;
    private const float MaxFaultCredit = 1_500;
    private const double MinCodeNoises = 12;

    private readonly List<Onset> _onsets = [];
    private float _faultCredit;

    /// <summary>The sign of the errors of the current excursion; 0 if there is none.</summary>
    private int _side;
    private Treatment _treatment;

    public bool HasFaultCredit => _faultCredit >= 1;

    /// <summary>Whether a value is far from its forecast, and is one that devices send for errors: nines, or the limit of an integer type.</summary>
    public static bool IsErrorCode(double value, in EnsembleForecast forecast)
    {
        if (
            Math.Abs(value - forecast.Expected)
            <= Math.Max(MinCodeNoises * forecast.Noise, Math.Abs(forecast.Expected))
        )
            return false;
        return Sentinels.IsDeviceError(value);
    }

    /// <summary>Whether an error is on the side of the current excursion.</summary>
    public bool Continues(double error) => _side * error > 0;

    /// <summary>Decides on a value that is far outside the range.</summary>
    /// <param name="events">The number of earlier events of the key.</param>
    public Treatment Classify(in Assessment seen, long events, double interval)
    {
        var error = seen.Error;
        var recurrences = 0;
        var neighbors = 0;
        var similar = 0;
        var isKnown = seen.IsOutage;
        foreach (var onset in _onsets)
        {
            isKnown |=
                onset.Value == (float)seen.Value && (seen.Gap > RemoteGap || Continues(error));
            if (onset.Error * error > 0 && events - onset.Event < TailEvents)
                neighbors++;
            if (
                onset.Error / error is > 1 / FamiliarFactor and < FamiliarFactor
                && events - onset.Event < TailEvents
            )
                similar++;
            if (onset.RecursAt(seen.Time, error, interval))
                recurrences++;
        }

        if (
            Continues(error)
                ? _treatment is Treatment.Recurring && !OutlastsPattern(interval)
                : recurrences >= Recurrences
        )
            return Treatment.Recurring;
        // A switch without a schedule, or a count that is often 0.
        if (seen.IsOutage && seen.Gap <= RemoteGap && neighbors >= Capacity - 1)
            return Treatment.Ordinary;
        if (isKnown)
            return HasFaultCredit ? Treatment.Fault : Treatment.Ordinary;
        if (Continues(error) && _treatment is Treatment.Ordinary)
            return Treatment.Ordinary;
        if (!Continues(error) && neighbors >= TailOutliers && seen.Gap <= RemoteGap)
            return Treatment.Ordinary;
        return similar >= FamiliarOutliers ? Treatment.Familiar : Treatment.Outlier;
    }

    public void AddPlausible()
    {
        _side = 0;
        _faultCredit = Math.Min(_faultCredit + FaultFraction, MaxFaultCredit);
    }

    public void Add(long time, long events, double value, double error, Treatment treatment)
    {
        if (!Continues(error))
        {
            if (_onsets.Count == Capacity)
                _onsets.RemoveAt(0);
            _onsets.Add(new(time, events, (float)value, (float)error, Length: 0));
        }
        _onsets[^1] = _onsets[^1] with
        {
            Length = (ushort)Math.Min(_onsets[^1].Length + 1, ushort.MaxValue),
        };
        _side = Math.Sign(error);
        _treatment = treatment;
        if (treatment is Treatment.Fault)
            _faultCredit--;
    }

    /// <summary>Credits the events that a key has learned without this log.</summary>
    public void Start(long events) =>
        _faultCredit = Math.Min(events * FaultFraction, MaxFaultCredit);

    public void Write(BinaryWriter writer)
    {
        writer.Write(_faultCredit);
        writer.Write((sbyte)_side);
        writer.Write((byte)_treatment);
        writer.Write((byte)_onsets.Count);
        foreach (var onset in _onsets)
        {
            writer.WriteAll<long>([onset.Time, onset.Event]);
            writer.WriteAll<float>([onset.Value, onset.Error]);
            writer.Write(onset.Length);
        }
    }

    public void Read(BinaryReader reader)
    {
        _faultCredit = reader.ReadSingle();
        _side = reader.ReadSByte();
        _treatment = (Treatment)reader.ReadAtMost((int)Treatment.Fault);
        for (var left = reader.ReadAtMost(Capacity); left > 0; left--)
            _onsets.Add(
                new(
                    reader.ReadInt64(),
                    reader.ReadInt64(),
                    reader.ReadSingle(),
                    reader.ReadSingle(),
                    reader.ReadUInt16()
                )
            );
    }

    /// <summary>Whether one more event makes the current excursion longer than all those that it repeats.</summary>
    private bool OutlastsPattern(double interval)
    {
        var current = _onsets[^1];
        return !_onsets.Exists(earlier =>
            earlier.Length > current.Length
            && earlier.RecursAt(current.Time, current.Error, interval)
        );
    }

    // The last two working days may lie before a weekend.
    private static bool IsSeasonal(long distance, double interval)
    {
        var period = 4 * interval < Day && distance < Week - 2 * Day ? Day : Week;
        return 4 * interval < period
            && distance > period / 2
            && distance < Recurrences * Week + Day
            && Math.Abs(Math.IEEERemainder(distance, period)) <= interval / 2;
    }

    /// <param name="Length">The number of events in the excursion.</param>
    [StructLayout(LayoutKind.Auto)]
    private readonly record struct Onset(
        long Time,
        long Event,
        float Value,
        float Error,
        ushort Length
    )
    {
        public bool RecursAt(long time, double error, double interval) =>
            Math.Abs(Error - error) < Similarity * Math.Abs(error)
            && IsSeasonal(time - Time, interval);
    }
}
