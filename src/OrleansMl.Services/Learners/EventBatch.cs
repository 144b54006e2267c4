using System.Buffers;
using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Events;
using OrleansMl.Core.Learners;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Services.Learners;

/// <summary>A partition's next events, parsed and scored by the shared model. Preparing them changes nothing, so it can be repeated.</summary>
internal sealed class EventBatch
{
    // Events are scored in chunks that share one buffer, and whose inputs stay out of the large object heap.
    private const int ChunkBytes = 64_000;
    private const int MinChunkRows = 32;

    // Exceeds any model's number of priority levels, so that online requests go first.
    private static readonly InferenceParameters LowestPriority = new() { Priority = 100 };

    private readonly ArrayBufferWriter<byte> _inputs;
    private readonly List<Range> _rows;
    private readonly List<Item> _scored;

    private EventBatch(IReadOnlyList<LoggedEvent> events)
    {
        _inputs = new(
            (int)Math.Min(events.Sum(logged => (long)logged.Message.Data.Length) + 1, ChunkBytes)
        );
        _rows = new(events.Count);
        _scored = new(events.Count);
        Items = new(events.Count);
    }

    public List<Item> Items { get; }

    /// <summary>The events that can be learned, without resets.</summary>
    public IEnumerable<Item> Scored => Items.Where(item => item.Error is null && !item.IsReset);

    public static LoggedEvent ToEvent(ReadOnlyMemory<byte> row, long position) =>
        new(Partition: 0, position, DateTimeOffset.UnixEpoch, new() { Id = "", Data = row });

    /// <summary>Scores rows that are not to be learned, and so need only the version's inputs.</summary>
    public static async Task<List<Item>> ScoreRowsAsync(
        IEnumerable<LoggedEvent> rows,
        LearnerBinding binding,
        RangeServices services,
        CancellationToken cancellationToken
    )
    {
        var batch = await PrepareAsync(
            [.. rows],
            binding,
            partitions: null,
            services,
            cancellationToken
        );
        return batch.Items;
    }

    public static async Task<EventBatch> PrepareAsync(
        IReadOnlyList<LoggedEvent> events,
        LearnerBinding binding,
        int? partitions,
        RangeServices services,
        CancellationToken cancellationToken
    )
    {
        var batch = new EventBatch(events);
        foreach (var logged in events)
        {
            if (!batch.FitsChunk(logged))
                await batch.ScoreChunkAsync(binding.Model, services, cancellationToken);
            batch.Add(logged, binding.Reader, partitions);
        }

        await batch.ScoreChunkAsync(binding.Model, services, cancellationToken);
        return batch;
    }

    private bool FitsChunk(LoggedEvent logged) =>
        _rows.Count < MinChunkRows
        || (
            _rows.Count < EventChecks.MaxBatch
            && _inputs.WrittenCount + logged.Message.Data.Length <= ChunkBytes
        );

    private async Task ScoreChunkAsync(
        SharedModel? model,
        RangeServices services,
        CancellationToken cancellationToken
    )
    {
        if (model is not null && _rows.Count > 0)
            await ScoreAsync(0, _rows.Count, model, services, cancellationToken);

        _inputs.ResetWrittenCount();
        _rows.Clear();
        _scored.Clear();
    }

    private void Add(LoggedEvent logged, KeyRowReader reader, int? partitions)
    {
        var item = new Item(logged);
        Items.Add(item);
        try
        {
            var json = logged.Message.Data;
            var start = _inputs.WrittenCount;
            item.Row =
                item.IsReset || partitions is null
                    ? reader.Read(json.Span, _inputs)
                    : reader.ReadEvent(json.Span, _inputs, logged.PublishedAt);
            if (
                partitions is { } count
                && (
                    item.Row.Key is not { } key
                    || EventPartitions.Of(key, count) != logged.Partition
                )
            )
                throw new InvalidInputException(
                    $"The event was published with another key than '{item.Row.Key}', the value of its field '{reader.KeyField}'. Publish it again with that key, or without one."
                );
            if (item.IsReset)
                return;

            _rows.Add(start.._inputs.WrittenCount);
            _scored.Add(item);
        }
        catch (InvalidInputException error)
        {
            item.Error = error.Message;
        }
    }

    // Halves a rejected batch until the invalid events are isolated.
    private async Task ScoreAsync(
        int first,
        int count,
        SharedModel model,
        RangeServices services,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var inputs = model.ToTensors(
                services.Json,
                _inputs,
                CollectionsMarshal.AsSpan(_rows).Slice(first, count),
                names: new InstanceNames("data") { IsSingle = true }
            );
            var terms = model.Terms.Read(inputs, count);
            var response = await services.Models.PredictAsync(
                model.Call with
                {
                    IsUnmonitored = true,
                },
                new InferenceRequest { Inputs = inputs, Parameters = LowestPriority },
                cancellationToken
            );
            var shared = model.Output.Read(response.Outputs, count);
            response.Release();

            for (var i = 0; i < count; i++)
            {
                _scored[first + i].Shared = shared[i];
                _scored[first + i].Terms = terms.AsMemory(i * model.Terms.Count, model.Terms.Count);
            }
        }
        catch (InvalidInputException error) when (count == 1)
        {
            _scored[first].Error = error.Message;
        }
        catch (InvalidInputException)
        {
            await ScoreAsync(first, count / 2, model, services, cancellationToken);
            await ScoreAsync(
                first + (count / 2),
                count - (count / 2),
                model,
                services,
                cancellationToken
            );
        }
    }

    /// <summary>One event of the batch.</summary>
    internal sealed class Item(LoggedEvent logged)
    {
        public LoggedEvent Event => logged;

        public bool IsReset => !EventKeys.IsData(logged);

        public KeyRow Row { get; set; }

        public double Shared { get; set; }

        /// <summary>The key's prediction before it learned the event; null unless it did, and for a late event.</summary>
        public double? Predicted { get; set; }

        public Memory<double> Terms { get; set; }

        /// <summary>Why the event cannot be learned; null if it can.</summary>
        public string? Error { get; set; }
    }
}
