using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Labeling;

namespace OrleansMl.Services.Labeling.Manual;

/// <summary>Registers manual labeling.</summary>
internal static class ManualLabelingServices
{
    public static void AddTo(IServiceCollection services)
    {
        services.AddSingleton<LabelLedgers>();
        services.AddSingleton<IManualLabels>(all => all.GetRequiredService<LabelLedgers>());
        services.AddSingleton<LabelingWorkspaces>();
        services.AddSingleton<PositionReader>();
        services.AddSingleton<WorkspaceRows>();
        services.AddSingleton<NextRows>();
        services.AddSingleton<ReviewQueue>();
        services.AddSingleton<LabelWriter>();
        services.AddSingleton<LabelExport>();
        services.AddSingleton<IManualLabeling, ManualLabeling>();
    }
}
