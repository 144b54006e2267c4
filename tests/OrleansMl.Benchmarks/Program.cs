using OrleansMl.Benchmarks;
using OrleansMl.Benchmarks.Auto;
using OrleansMl.Benchmarks.Capacity;
using OrleansMl.Benchmarks.Code;
using OrleansMl.Benchmarks.Datasets;
using OrleansMl.Benchmarks.Events;
using OrleansMl.Benchmarks.Features;
using OrleansMl.Benchmarks.Federated;
using OrleansMl.Benchmarks.Labels;
using OrleansMl.Benchmarks.Matrix;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Benchmarks.Overhead;
using OrleansMl.Benchmarks.Pretrained;
using OrleansMl.Benchmarks.Projects;
using OrleansMl.Benchmarks.Reports;
using OrleansMl.Benchmarks.Samples;
using OrleansMl.Benchmarks.Serving;
using OrleansMl.Benchmarks.Tracking;
using OrleansMl.Benchmarks.Training;
using OrleansMl.Benchmarks.Typed;
using OrleansMl.Benchmarks.WebConsole;

return await BenchCommand.RunAsync(
    args,
    new Dictionary<string, Func<BenchOptions, CancellationToken, Task<BenchReport>>>
    {
        ["matrix"] = MatrixBench.RunAsync,
        ["training"] = TrainingBench.RunAsync,
        ["graphs"] = GraphsBench.RunAsync,
        ["pretrained"] = PretrainedBench.RunAsync,
        ["tasks"] = TasksBench.RunAsync,
        ["tables"] = TablesBench.RunAsync,
        ["auto"] = AutoBench.RunAsync,
        ["text"] = TextBench.RunAsync,
        ["overhead"] = OverheadBench.RunAsync,
        ["validation"] = ValidationBench.RunAsync,
        ["sources"] = SourcesBench.RunAsync,
        ["projects"] = ProjectsBench.RunAsync,
        ["leakage"] = LeakageBench.RunAsync,
        ["reports"] = ReportsBench.RunAsync,
        ["labels"] = LabelsBench.RunAsync,
        ["trees"] = TreesBench.RunAsync,
        ["forecast"] = ForecastBench.RunAsync,
        ["keys"] = KeysBench.RunAsync,
        ["events"] = EventsBench.RunAsync,
        ["learning"] = LearningOnBench.RunAsync,
        ["features"] = FeaturesBench.RunAsync,
        ["run"] = RunBench.RunAsync,
        ["control"] = ControlBench.RunAsync,
        ["capacity"] = CapacityBench.RunAsync,
        ["tracking"] = TrackingBench.RunAsync,
        ["console"] = ConsoleBench.RunAsync,
        ["flows"] = FlowsBench.RunAsync,
        ["notebooks"] = NotebooksBench.RunAsync,
        ["models"] = ModelsBench.RunAsync,
        ["pipelines"] = PipelinesBench.RunAsync,
        ["serving"] = ServingBench.RunAsync,
        ["typed"] = TypedBench.RunAsync,
        ["scoring"] = ScoringBench.RunAsync,
        ["samples"] = SamplesBench.RunAsync,
        ["latency"] = LatencyBench.RunAsync,
        ["aggregation"] = AggregationBench.RunAsync,
        ["check-ins"] = CheckInBench.RunAsync,
        ["fleet"] = FleetBench.RunAsync,
        ["robust"] = RobustBench.RunAsync,
        ["federated"] = LearningBench.RunAsync,
        ["attacks"] = AttackBench.RunAsync,
        ["devices"] = DevicesBench.RunAsync,
        ["secure"] = SecureBench.RunAsync,
        ["rounds"] = RoundsBench.RunAsync,
        ["simulation"] = SimulationBench.RunAsync,
    },
    new Dictionary<string, Func<string[], int>>
    {
        ["training"] = TrainingChild.Run,
        [GraphsChild.Name] = GraphsChild.Run,
        [LocalStepChild.Name] = LocalStepChild.Run,
        [AggregationChild.Name] = AggregationChild.Run,
        [LoadCycles.Name] = LoadCycles.Run,
        ["serving-peer"] = ServingPeer.Run,
        [BareServer.Name] = BareServer.Run,
        [BaselineApp.Name] = BaselineApp.Run,
        [RecommenderApp.Name] = RecommenderApp.Run,
        ["serving-load"] = LoadGenerator.Run,
        [StreamingChild.Name] = StreamingChild.Run,
        [RobustChild.Name] = RobustChild.Run,
        [LearningCurve.Name] = LearningCurve.RunChild,
    }
);
