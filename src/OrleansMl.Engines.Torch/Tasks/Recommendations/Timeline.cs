using OrleansMl.Contracts;

namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>Splits events by time, and measures the time scale of their popularity.</summary>
internal sealed class Timeline
{
    /// <summary>Only this many events of one user and item count here, so that a bot moves no boundary.</summary>
    private const int MaxEventsPerItem = 20;

    private const double HeldOutFraction = 0.1;

    /// <summary>An update has few rows, so it is scored on a larger part of them.</summary>
    private const double HeldOutFractionOfUpdate = 0.5;

    private const double UsualQuantile = 0.99;

    /// <summary>A time that lies this many half-lives after the usual ones is probably wrong.</summary>
    private const double MaxHalfLivesAhead = 2;

    /// <summary>Without times, the last of this many parts of a held-out user's items is the one to predict.</summary>
    private const int HistoryParts = 5;

    private readonly Interactions _events;

    /// <summary>The times of the new events of interest, ascending.</summary>
    private double[] _times;

    public Timeline(Interactions events)
    {
        _events = events;
        _times = ReadTimes();
    }

    /// <summary>The fraction of the new events of interest whose user has taken the item before.</summary>
    public double RepeatRate { get; private set; }

    /// <summary>The middle time of the new events of interest, before any split.</summary>
    public double? Median => _times.Length == 0 ? null : _times[_times.Length / 2];

    /// <summary>The time that the validation events span; 0 if the events have no order.</summary>
    public double HalfLife { get; private set; }

    /// <summary>The end of the plausible times. Popularity decays to it, and later events count as if they were at it.</summary>
    public double Now { get; private set; }

    /// <summary>The latest time, if it lies implausibly far after the others.</summary>
    public double? Outlier => _times.Length > 0 && _times[^1] > Now ? _times[^1] : null;

    /// <summary>The first time of the test events.</summary>
    public double TestFrom { get; private set; }

    /// <summary>The first time of the validation events.</summary>
    public double ValidationFrom { get; private set; }

    /// <summary>Holds out the newest events for the test, and the newest of the others for the weights. If all have one time, it holds out users.</summary>
    /// <exception cref="InvalidInputException">There is no event of interest.</exception>
    public void Split()
    {
        if (_times.Length == 0)
            throw new InvalidInputException(
                "A recommender needs at least one row with a user, an item and a time that counts as interest, but the dataset has none. A time is a date, a Unix time or a step number."
            );

        var isOrdered = _times[0] < _times[^1];
        if (!isOrdered)
            OrderByUser();
        var training = CountOlder(_times.Length, HeldOutFraction);
        var counted = CountOlder(training, HeldOutFraction);
        TestFrom = training < _times.Length ? _times[training] : double.PositiveInfinity;
        ValidationFrom = counted < training ? _times[counted] : TestFrom;
        if (isOrdered)
            HalfLife =
                counted < training
                    ? _times[training - 1] - _times[counted - 1]
                    : TestFrom - _times[0];
        Now = isOrdered ? FindNow(_times[(int)(UsualQuantile * (_times.Length - 1))]) : _times[^1];
        AssignStages();
    }

    /// <summary>Holds out the newer of an update's events. Returns false if they are so much later that the earlier fit is out of date.</summary>
    public bool TrySplitUpdate(double halfLife, double earlierNow)
    {
        HalfLife = halfLife;
        var usual =
            _times.Length == 0 ? earlierNow : Math.Max(earlierNow, _times[(_times.Length - 1) / 2]);
        if (usual > earlierNow + (MaxHalfLivesAhead * halfLife))
            return false;

        var training = CountOlder(_times.Length, HeldOutFractionOfUpdate);
        TestFrom = training < _times.Length ? _times[training] : double.NegativeInfinity;
        ValidationFrom = TestFrom;
        Now = FindNow(usual);
        AssignStages();
        return true;
    }

    private double FindNow(double usual) =>
        Math.Max(
            usual,
            _times.LastOrDefault(time => time <= usual + (MaxHalfLivesAhead * HalfLife), usual)
        );

    /// <summary>Returns how many of the first times stay if a fraction is held out. Equal times stay together, and the oldest always stay.</summary>
    private int CountOlder(int count, double heldOut)
    {
        if (count == 0)
            return 0;

        var first = _times[(int)((1 - heldOut) * count)];
        var times = _times.AsSpan(0, count);
        return first > times[0] ? times.IndexOf(first) : times.LastIndexOf(first) + 1;
    }

    private void AssignStages()
    {
        foreach (ref var each in _events.All)
        {
            if (each.Stage is not Stage.Counted && each.Time >= ValidationFrom)
                each.Stage = each.Time >= TestFrom ? Stage.Test : Stage.Validation;
        }
    }

    /// <summary>Invents times that order the users by their hashes, and put the last part of each user's items after the others.</summary>
    private void OrderByUser()
    {
        for (var user = 0; user < _events.Users; user++)
        {
            var events = _events.Of(user);
            var known = events.Length - Math.Max(1, events.Length / HistoryParts);
            for (var i = 0; i < events.Length; i++)
                events[i].Time = user + (i < known ? 0 : 0.5);
        }
        _times = ReadTimes();
    }

    private double[] ReadTimes()
    {
        List<double> times = [];
        var counts = new int[_events.Items.Length];
        var repeats = 0;
        for (var user = 0; user < _events.Users; user++)
        {
            foreach (ref var each in _events.Of(user))
            {
                if (
                    !each.IsInterest
                    || ++counts[each.Item] > MaxEventsPerItem
                    || each.Stage is Stage.Counted
                )
                    continue;
                times.Add(each.Time);
                repeats += counts[each.Item] > 1 ? 1 : 0;
            }
            foreach (ref var each in _events.Of(user))
                counts[each.Item] = 0;
        }
        RepeatRate = (double)repeats / Math.Max(1, times.Count);
        times.Sort();
        return [.. times];
    }
}
