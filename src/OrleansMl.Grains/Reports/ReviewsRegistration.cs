using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Reports;
using OrleansMl.Services.Reports.Automatic;

namespace OrleansMl.Grains.Reports;

internal static class ReviewsRegistration
{
    /// <summary>Adds the comparisons, promotions and reports of model versions.</summary>
    public static void AddReviews(this IServiceCollection services)
    {
        services.AddCheckedOptions<ReportOptions>(ReportOptions.Section);
        services.AddSingleton<RunPromotions>();
        services.AddSingleton<ModelComparer>();
        services.AddSingleton<ComparedVersions>();
        services.AddSingleton<CanaryRollout>();
        services.AddSingleton<ServedCalls>();
        services.AddSingleton<ModelReports>();
        services.AddSingleton<PromotionReports>();
        services.AddSingleton<NewVersions>();
    }
}
