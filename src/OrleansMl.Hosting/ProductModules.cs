using OrleansMl.Code;
using OrleansMl.Federated;
using OrleansMl.Gateway.Modules;
using OrleansMl.Hosting.Code;
using OrleansMl.Hosting.Federated;
using OrleansMl.Hosting.Retraining;
using OrleansMl.Labeling;
using OrleansMl.Learners;
using OrleansMl.Mlflow;
using OrleansMl.Retraining;

namespace OrleansMl.Hosting;

/// <summary>The only place that lists the modules.</summary>
internal static class ProductModules
{
    public static SiloModules All { get; } =
        SiloModules
            .Kernel.AddMlflow()
            .AddLabeling()
            .AddLearners()
            .AddRetraining(BacktestWork.Register)
            .AddCode(CodeSettings.Register)
            .AddFederation(FederatedWorkerTasks.Register);
}
