using OrleansMl.Core.Charts;
using OrleansMl.Core.Tracking.Search;

namespace OrleansMl.Console.Charts;

/// <summary>An axis for values that arrive as text. Numbers are placed by size, on a log scale if they are far apart, and anything else by its order.</summary>
internal sealed class ValueAxis
{
    private const double LogRatio = 15;
    private const int MaxCategoryMarks = 8;

    private readonly Func<string, double> _place;

    /// <param name="values">The values. Empty strings are missing values and have no place.</param>
    /// <param name="from">The coordinate of the lowest value.</param>
    /// <param name="to">The coordinate of the highest.</param>
    public ValueAxis(IEnumerable<string> values, double from, double to)
    {
        var distinct = values.Where(value => value.Length > 0).Distinct();
        var sorted = ValueOrder.Sort(distinct, value => value).ToList();
        var numbers = sorted.Select(ValueOrder.ToNumber).OfType<double>().ToList();
        if (sorted.Count > 1 && numbers.Count == sorted.Count)
        {
            IsLogarithmic = numbers[0] > 0 && numbers[^1] / numbers[0] > LogRatio;
            var axis = IsLogarithmic
                ? NumberAxis.Logarithmic(numbers, from, to)
                : NumberAxis.LinearOrInteger(numbers, from, to, 4);
            _place = value => axis.Place(ValueOrder.ToNumber(value)!.Value);
            Marks = axis.Marks;
            return;
        }

        var places = sorted
            .Index()
            .ToDictionary(
                each => each.Item,
                each => from + ((each.Index + 0.5) / sorted.Count * (to - from))
            );
        var stride = ((sorted.Count - 1) / MaxCategoryMarks) + 1;
        _place = value => places[value];
        Marks =
        [
            .. sorted.Where((_, i) => i % stride == 0).Select(value => (places[value], value)),
        ];
    }

    public bool IsLogarithmic { get; }

    /// <summary>The marks' coordinates and labels.</summary>
    public IReadOnlyList<(double Place, string Label)> Marks { get; }

    /// <summary>Returns the coordinate of one of the axis's values.</summary>
    public double Place(string value) => _place(value);
}
