using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices;
using OrleansMl.Devices.Inputs;

namespace OrleansMl.Simulation;

/// <summary>Counts the simulated devices' examples for a statistics round, which precedes the job's model.</summary>
internal static class StatisticsSimulation
{
    /// <exception cref="Contracts.InvalidInputException">The source lacks one of the columns.</exception>
    public static SimulationModel Prepare(SimulationSource source, DeviceMeasurement measurement)
    {
        // A number is listed once per range, and no example has the column of the indicators.
        var columns = measurement
            .Columns!.SkipLast(measurement.Indicators > 0 ? 1 : 0)
            .DistinctBy(column => column.Name)
            .ToDictionary(column => column, column => source.IndexOf(column.Name));

        // A partition by class needs the classes in the order that the model will have.
        var target = columns.FirstOrDefault(column => column.Value == source.Inputs).Key;
        return new(target?.Values ?? [], [.. Enumerable.Range(0, source.Inputs)], CreateCount);

        LocalTraining CreateCount(SimulationRow[] rows, SimulationRow[] heldOut) =>
            (_, token) =>
                Task.FromResult(
                    new LocalUpdate
                    {
                        Examples = rows.Length,
                        Sums = ColumnCounts.Of(
                            measurement,
                            Array.ConvertAll(rows, ToExample),
                            new Interruption(token)
                        ),
                    }
                );

        Example ToExample(SimulationRow row)
        {
            var example = new Example();
            foreach (var (column, index) in columns)
                example[column.Name] =
                    column == target && row.Class is { } known ? column.Values[known]
                    : column.Values.Contains(source.TextOf(row, index)) && row.Values[index] is bool
                        ? source.TextOf(row, index)
                    : row.Values[index];
            return example;
        }
    }
}
