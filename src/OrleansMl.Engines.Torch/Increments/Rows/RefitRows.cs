namespace OrleansMl.Engines.Torch.Increments.Rows;

/// <summary>The rows that a run with a refit loads, in the dataset's order, and then its open rows. Its tables have the same rows.</summary>
/// <param name="Rows">The rows.</param>
/// <param name="Roles">What each is used for.</param>
/// <param name="Ages">Each row's number of newer rows.</param>
internal sealed record RefitRows(ScannedRow[] Rows, RowRoles[] Roles, int[] Ages)
{
    private const RowRoles HeldOut = RowRoles.Validation | RowRoles.Test;

    /// <summary>The estimated number of old rows of each class, by its code. A numeric target has the one class 0.</summary>
    public IReadOnlyDictionary<double, double> OldRows { get; init; } =
        new Dictionary<double, double>();

    /// <summary>Whether the first output has classes.</summary>
    public bool HasClasses { get; init; }

    /// <summary>The number of rows that count as one period of drift.</summary>
    public int PeriodRows { get; init; } = 1;

    /// <summary>Whether the new rows lack a frequent class, so that they are a selection and not a sample of recent rows.</summary>
    public bool LacksClass { get; init; }

    /// <summary>The weights of the open rows.</summary>
    public IReadOnlyList<double> OpenWeights { get; init; } = [];

    /// <summary>The periods that the open rows cover; 0 if there are none.</summary>
    public double OpenPeriods { get; init; }

    public long[] Positions => Array.ConvertAll(Rows, row => row.Position);

    /// <summary>Returns the indices of the rows that have one of some roles.</summary>
    public int[] With(RowRoles roles) =>
        [.. Enumerable.Range(0, Rows.Length).Where(row => (Roles[row] & roles) != RowRoles.None)];

    /// <summary>Returns the new rows that a fit learns, together with the old rows of a role.</summary>
    public int[] Learned(bool isServed, RowRoles old = RowRoles.None) =>
        Array.FindAll(With(RowRoles.New | old), row =>
            isServed || (Roles[row] & HeldOut) == RowRoles.None
        );

    /// <summary>Returns the rows of a fit that the start version's correction has not learned, and that can therefore vote on it.</summary>
    public int[] Voters(bool isServed) =>
        Array.FindAll(Learned(isServed, RowRoles.Open), row =>
            !Roles[row].HasFlag(RowRoles.Previewed)
        );

    /// <summary>Returns the number of predictions that some rows stand for. An implied class has a row for each class.</summary>
    public double Count(int[] rows) => rows.Sum(row => Math.Min(1, WeightOf(row)));

    /// <summary>Returns an open row's weight, and 1 for any other row.</summary>
    public double WeightOf(int row) =>
        row - (Rows.Length - OpenWeights.Count) is >= 0 and var open ? OpenWeights[open] : 1;

    /// <summary>Returns the weights that give some new and sampled rows the class proportions of the dataset. Their mean is 1.</summary>
    public double[] BalancingWeights(int[] rows)
    {
        var counts = rows.CountBy(ClassOf).ToDictionary();
        var totals = counts.Keys.ToDictionary(
            code => code,
            code => OldRows.GetValueOrDefault(code)
        );
        foreach (var row in rows.Where(row => Roles[row].HasFlag(RowRoles.New)))
            totals[ClassOf(row)]++;

        var scale = rows.Length / totals.Values.Sum();
        return Array.ConvertAll(rows, row => scale * totals[ClassOf(row)] / counts[ClassOf(row)]);
    }

    /// <summary>Returns the number of old rows that each row of the sample represents.</summary>
    public double[] SampleWeights(int[] sample)
    {
        var counts = sample.CountBy(ClassOf).ToDictionary();
        return Array.ConvertAll(sample, row => OldRows[ClassOf(row)] / counts[ClassOf(row)]);
    }

    /// <summary>Returns the size of a batch in periods, up to 1.</summary>
    public double PeriodsOf(int[] rows) => Math.Min(1, Count(rows) / PeriodRows);

    /// <summary>Returns the ages of some rows, counted from the newest of them.</summary>
    public double[] AgesOf(int[] rows)
    {
        var newest = rows.Min(row => Ages[row]);
        return Array.ConvertAll(rows, row => (double)Ages[row] - newest);
    }

    /// <summary>Returns those ages in periods.</summary>
    public double[] PeriodsAgo(int[] rows) =>
        Array.ConvertAll(AgesOf(rows), age => age / PeriodRows);

    /// <summary>
    /// Returns the periods by which some rows precede those that a fit's correction aims at. That is the newest row, except for the judged
    /// fit of an update with open rows. It is scored on mature rows, so it aims at their time, and the open rows get negative values.
    /// </summary>
    public double[] PeriodsBeforeAim(int[] rows, bool isServed)
    {
        if (isServed || OpenPeriods == 0)
            return PeriodsAgo(rows);

        var newest = With(RowRoles.New | RowRoles.Recent | RowRoles.Sample).Min(row => Ages[row]);
        var oldest = With(RowRoles.New).Select(row => Ages[row]).Append(newest).Max();
        return Array.ConvertAll(rows, row =>
            (double)(Ages[row] - Math.Clamp(Ages[row], newest, oldest)) / PeriodRows
        );
    }

    /// <summary>Returns the weights with which some new and sampled rows represent all rows alike. Their mean is 1.</summary>
    public double[] RepresentativeWeights(int[] rows)
    {
        var sample = With(RowRoles.Sample);
        var represented = sample.Zip(SampleWeights(sample)).ToDictionary();
        var weights = Array.ConvertAll(rows, row => represented.GetValueOrDefault(row, 1));
        var mean = weights.Average();
        return Array.ConvertAll(weights, weight => weight / mean);
    }

    private double ClassOf(int row) => HasClasses ? Rows[row].Target : 0;
}
