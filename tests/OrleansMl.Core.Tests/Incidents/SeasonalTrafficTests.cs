using OrleansMl.Core.Features.Windows;
using OrleansMl.Core.Incidents;
using static OrleansMl.Core.Tests.Incidents.Rentals;

namespace OrleansMl.Core.Tests.Incidents;

/// <summary>The detector is quiet while the seasons change, and names the inputs and the cause of a fault.</summary>
public sealed class SeasonalTrafficTests
{
    private const int Spring = 8;

    [Fact]
    public void A_change_of_season_is_no_incident() =>
        Assert.All(Replay(_ => { }, _ => { }), Assert.Empty);

    [Theory]
    [InlineData(IncidentCause.UnitChange, 1, Temperature)]
    [InlineData(IncidentCause.Placeholder, 0.1, Hour)]
    [InlineData(IncidentCause.Stuck, 1, WorkingDay)]
    [InlineData(IncidentCause.Swapped, 1, Temperature, Humidity)]
    [InlineData(IncidentCause.RenamedCategories, 1, Weather)]
    [InlineData(IncidentCause.Shifted, 1, Hour)]
    public void A_broken_input_is_one_incident_from_its_first_window_on(
        IncidentCause cause,
        double fraction,
        params int[] columns
    )
    {
        var found = Replay(rows => Break(rows, cause), rows => Break(rows, cause));

        Assert.All(found[..2], Assert.Empty);
        var incident = Assert.Single(found[2]);
        Assert.Equal(cause, incident.Cause);
        Assert.Equal(columns, incident.Columns.Order());
        Assert.Equal(fraction, incident.Fraction, 0.05);
        var continued = Assert.Single(found[3]);
        Assert.True(Incident.AreAlike(cause, continued.Cause), continued.Description);
        Assert.Equal(columns, continued.Columns.Order());
    }

    [Fact]
    public void A_lasting_fault_does_not_hide_a_new_one()
    {
        var found = Replay(
            rows => Break(rows, IncidentCause.UnitChange),
            rows =>
            {
                Break(rows, IncidentCause.UnitChange);
                Break(rows, IncidentCause.Placeholder);
            }
        );

        Assert.Equal(
            [IncidentCause.Placeholder, IncidentCause.UnitChange],
            found[^1].Select(incident => incident.Cause).Order()
        );
    }

    /// <summary>Returns the incidents of two sound windows in spring, and of a changed one for each change.</summary>
    private static List<IReadOnlyList<Incident>> Replay(params Action<double[][]>[] changes)
    {
        IReadOnlyList<ColumnMemory>? memory = null;
        List<IReadOnlyList<Incident>> found = [];
        foreach (var change in (Action<double[][]>?[])[null, null, .. changes])
        {
            var rows = Window(Spring + found.Count);
            change?.Invoke(rows);
            var findings = Detector.Check(rows, memory);
            memory = findings.Remember(findings.Incidents);
            found.Add(findings.Incidents);
        }
        return found;
    }

    private static void Break(double[][] rows, IncidentCause cause)
    {
        var random = new Random(0);
        switch (cause)
        {
            case IncidentCause.UnitChange:
                Change(Temperature, celsius => (1.8 * celsius) + 32);
                break;
            case IncidentCause.Placeholder:
                Change(Hour, hour => random.NextDouble() < 0.1 ? -9999 : hour);
                break;
            case IncidentCause.Stuck:
                Change(WorkingDay, _ => 0);
                break;
            case IncidentCause.Swapped:
                (rows[Temperature], rows[Humidity]) = (rows[Humidity], rows[Temperature]);
                break;
            case IncidentCause.RenamedCategories:
                Change(Weather, _ => Columns[Weather].Respelled);
                break;
            case IncidentCause.Shifted:
                Change(Hour, hour => (hour + 5) % 24);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(cause));
        }

        void Change(int column, Converter<double, double> change) =>
            rows[column] = Array.ConvertAll(rows[column], change);
    }
}
