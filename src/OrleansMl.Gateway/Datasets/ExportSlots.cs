using Microsoft.Extensions.Options;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Limits concurrent dataset exports, which bounds their memory.</summary>
internal sealed class ExportSlots(IOptions<GatewayOptions> options)
    : QueuedSlots(
        options.Value.MaxConcurrentExports,
        options.Value.MaxQueuedExports,
        $"The export limit has been reached: {options.Value.MaxConcurrentExports} are running ({GatewayOptions.Section}:{nameof(GatewayOptions.MaxConcurrentExports)}) and {options.Value.MaxQueuedExports} are queued ({GatewayOptions.Section}:{nameof(GatewayOptions.MaxQueuedExports)}). Retry later."
    );
