using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Collects errors found while checking a configuration against a dataset.</summary>
internal sealed class PlanReading(
    TrainingConfigLimits limits,
    IReadOnlyDictionary<string, (int Line, int Column)> places
) : DocumentParseContext(limits, places)
{
    public TrainingConfigLimits Network => limits;
}
