using OrleansMl.Contracts;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Federated.Core.Simulation;

/// <summary>Reads a simulation's definition, YAML or JSON.</summary>
public static class SimulationDocument
{
    /// <exception cref="InvalidInputException">The definition is invalid. The message lists each error on its own line, with line, column and key.</exception>
    public static SimulationSpec Parse(string text) =>
        Document.TryRead(
            text,
            TrainingConfigLimits.Default,
            (SimulationSpec read, DocumentParseContext reading) => Check(read, reading),
            out var spec,
            out var errors
        )
            ? spec
            : throw new InvalidInputException(
                "the simulation document is invalid:\n"
                    + string.Join('\n', errors.Select(error => $"  {error}"))
            );

    private static SimulationSpec Check(SimulationSpec spec, DocumentParseContext reading)
    {
        if (spec.Job is null == spec.Running is null)
            reading.ReportKey(
                "",
                spec.Job is null ? "job" : "running",
                "expected either 'job' (a configuration to submit) or 'running' (the name of a running job); got "
                    + (spec.Job is null ? "neither." : "both.")
            );
        if (spec.Partition.Kind == PartitionKind.Column && spec.Data.Dataset is null)
            reading.ReportKey(
                "partition",
                "column",
                "partitioning by column requires a data source with 'type: dataset', because IDX files have no columns."
            );
        return spec;
    }
}
