using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Explanations;
using OrleansMl.Core.Reports.Membership;
using OrleansMl.Core.Reports.Performance;
using OrleansMl.Core.Reports.Privacy;
using OrleansMl.Core.Reports.Robustness;
using OrleansMl.Services.Reports.Automatic;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Reports;

/// <summary>Registers model reports.</summary>
public static class ReportServiceCollectionExtensions
{
    /// <summary>Adds the report task and its sections.</summary>
    /// <param name="roles">The silo's roles.</param>
    public static IServiceCollection AddOrleansMlReports(
        this IServiceCollection services,
        IReadOnlyList<string> roles
    )
    {
        // Performance
        services.AddSingleton<IReportSection, PerformanceSection>();

        // Debugging
        services.AddSingleton<IReportSection, DebuggingSection>();

        // Interpretability
        services.AddSingleton<IReportSection, InterpretabilitySection>();
        services.AddSingleton<IReportSection, GradientSection>();

        // Robustness
        services.AddSingleton<IReportSection, RobustnessSection>();

        // Privacy
        services.AddSingleton<IReportSection, MembershipSection>();
        services.AddSingleton<IReportSection, GuaranteeSection>();

        services.AddSingleton<ReportDataLoader>().AddSingleton<ReportBuilder>();
        services.AddHostedService<AutomaticReports>();
        return services.AddWork<ReportWork>(ReportDocument.Kind, rules =>
        {
            rules.WaitsForComputeSlots = true;
            rules.Version = 2;
            rules.Slots = _ => roles.Contains(SiloRoles.Serve) ? 4 : 0;
        });
    }
}
