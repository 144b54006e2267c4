using System.Text.Json.Serialization;
using OrleansMl.Core.Training.Jobs.Checks;
using OrleansMl.Core.Training.Jobs.Scoring;
using OrleansMl.Core.Training.Jobs.Simulation;

namespace OrleansMl.Core.Training.Jobs;

/// <summary>The result of a <see cref="WorkerJob"/>. Large results are files in the job's scratch directory.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "type")]
[JsonDerivedType(typeof(TrainingOutcome), "training")]
[JsonDerivedType(typeof(RowScreeningOutcome), "screening")]
[JsonDerivedType(typeof(BacktestOutcome), "backtest")]
[JsonDerivedType(typeof(AnalysisOutcome), "analysis")]
[JsonDerivedType(typeof(PackageOutcome), "package")]
[JsonDerivedType(typeof(BatchScoringOutcome), "scoring")]
[JsonDerivedType(typeof(SimulationOutcome), "simulation")]
[JsonDerivedType(typeof(AcceleratorCheckOutcome), "check")]
public abstract record WorkerOutcome;
