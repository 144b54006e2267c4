using Microsoft.Extensions.Options;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Limits concurrent dataset exports, which bounds their memory.</summary>
internal sealed class ExportSlots(IOptions<GatewayOptions> options)
    : QueuedSlots(
        options.Value.MaxConcurrentExports,
        options.Value.MaxQueuedExports,
        $"{options.Value.MaxConcurrentExports} exports are running and {options.Value.MaxQueuedExports} are waiting, the limits of {GatewayOptions.Section}:{nameof(GatewayOptions.MaxConcurrentExports)} and {GatewayOptions.Section}:{nameof(GatewayOptions.MaxQueuedExports)}. Retry later."
    );
