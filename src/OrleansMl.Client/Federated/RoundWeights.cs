using System.Globalization;
using System.Numerics.Tensors;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;
using OrleansMl.Updates.Secure;
using static System.FormattableString;

namespace OrleansMl.Client.Federated;

/// <summary>Holds the weights that a device received for one round, and turns the trained weights into an update.</summary>
internal sealed class RoundWeights(
    LocalTask task,
    long device,
    UpdateLayout layout,
    float[] common,
    float[] own,
    float[] residual,
    PersonalWeights? personal
)
{
    private readonly DevicePlan _plan = task.Plan;

    /// <summary>The input of the training delegate.</summary>
    public LocalTask Task => task;

    /// <summary>Reads the weights and the device's stored state.</summary>
    /// <exception cref="InvalidDataException">The file does not match the plan.</exception>
    public static async Task<RoundWeights> BeginAsync(
        CheckInResponse response,
        DevicePlan plan,
        byte[] file,
        DeviceMemory memory,
        long device,
        CancellationToken cancellationToken
    )
    {
        var layout = RoundFile.LayoutOf(plan.Model);
        var tensors = SafetensorsFile.Read(file);
        var length = checked((int)layout.Elements);
        var one = ClusterTensors.One(layout, plan.Clusters);
        // Jobs with several models have no personal weights.
        var whole = plan.Clusters > 1 ? one : RoundFile.AddPersonal(layout, tensors);
        var weights = new DeviceWeights(whole, RoundFile.Read(tensors, whole));
        var personal =
            memory.Targets is { } targets && whole.Elements > one.Elements
                ? new PersonalWeights(weights, plan.Model, targets)
                : null;
        await memory.RecallAsync(
            DeviceMemory.Personal,
            response.Job!,
            weights.Values.AsMemory((int)one.Elements),
            cancellationToken
        );
        personal?.Load(
            await memory.ReadFileAsync(DeviceMemory.Lineage, personal.Lineage, cancellationToken)
        );
        float[] values = [.. weights.Values];

        // Until a round produces the global control variate, it is zero and absent from the file.
        float[] common =
            !plan.Control ? []
            : tensors.Find(UpdateFile.Prefix(1) + layout.Tensors[0].Name) is null
                ? new float[length]
            : RoundFile.Read(tensors, layout, UpdateFile.Prefix(1));
        var own = plan.Control
            ? await memory.ReadAsync(DeviceMemory.Control, response.Job!, length, cancellationToken)
            : [];
        var residual =
            plan.Update.Encoding == UpdateEncoding.TopK
                ? await memory.ReadAsync(
                    DeviceMemory.Residual,
                    response.Job!,
                    length,
                    cancellationToken
                )
                : [];
        // Personal weights get no correction, since they have no global value to drift from.
        var correction = new float[plan.Control ? values.Length : 0];
        TensorPrimitives.Subtract(common, own, correction);
        var task = new LocalTask
        {
            Job = response.Job!,
            Round = response.Round ?? 0,
            Plan = plan,
            Weights = weights,
            Base = values,
            Models = plan.Clusters > 1 ? ReadModels(plan, tensors, whole) : [weights],
            Correction = correction,
            Remaining = TimeSpan.FromSeconds(response.RemainingSeconds ?? 0),
        };
        return new RoundWeights(task, device, layout, common, own, residual, personal);
    }

    /// <summary>Encodes the update file.</summary>
    /// <exception cref="ArgumentException">The reported training statistics are invalid.</exception>
    /// <exception cref="SecureFailedException">Training diverged under local differential privacy, so the update must not be sent.</exception>
    public byte[] Encode(LocalUpdate told)
    {
        var delta = Change(told);
        if (_plan.Privacy is { Noise: > 0 })
            RequireFinite(delta);
        var builder = new SafetensorsBuilder();
        var codec = UpdateCodecs.Create(_plan.Update);
        // All devices share the plan's seed. Mix in the device so that rounding errors cancel instead of accumulating.
        var random = SplitMix64.For(_plan.Work?.Seed ?? 0, RandomPurpose.Dropout, device);
        Clip(delta);
        LocalNoise.Add(delta, _plan.Privacy);
        // Derived from the delta being sent, so it reveals nothing more.
        var change = _plan.Control ? ChangeControl(delta, told.Steps) : [];
        codec.Encode(layout, delta, residual, ref random, builder);
        if (_plan.Control)
        {
            builder.Prefix = UpdateFile.Prefix(1);
            // The server's c must remain the mean of all cᵢ, so the device keeps only the part of the change that it sends.
            var unsent = new float[change.Length];
            codec.Encode(layout, change, unsent, ref random, builder);
            TensorPrimitives.Subtract(own, unsent, own);
        }
        return builder.ToBytes(Describe(told));
    }

    /// <summary>Turns the trained weights into an update that is ready to be sent or masked.</summary>
    /// <exception cref="SecureFailedException">The update must not be sent; the message says why.</exception>
    public PendingUpdate Finish(CheckInResponse response, LocalUpdate told)
    {
        // Encoding changes the control variate and the residual, so it comes before they are copied.
        var file = _plan.Secure is null ? Encode(told) : null;
        var unmasked = _plan.Secure is null ? null : ToBytes(ValuesToMask(told));
        var model = _plan.Clusters > 1 ? Task.Chosen : null;

        var state = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        if (own.Length > 0)
            state[DeviceMemory.Control] = ToBytes(own);
        if (residual.Length > 0)
            state[DeviceMemory.Residual] = ToBytes(residual);
        if (personal is not null)
            state[DeviceMemory.Lineage] = personal.ToBytes();
        else if (Task.Base.Length > layout.Elements)
            state[DeviceMemory.Personal] = ToBytes(
                Task.Weights.Values.AsSpan((int)layout.Elements)
            );
        if (model is not null)
            state[DeviceMemory.Cluster] = [(byte)model];

        return new PendingUpdate
        {
            Task = response,
            Model = model,
            Examples = told.Examples,
            File = file,
            Unmasked = unmasked,
            State = state,
            Lineage = personal?.Lineage,
            Skipped = told.Skipped,
        };
    }

    private static byte[] ToBytes(ReadOnlySpan<float> values) =>
        MemoryMarshal.AsBytes(values).ToArray();

    private float[] ValuesToMask(LocalUpdate told)
    {
        var delta = Change(told);
        RequireFinite(delta);
        Clip(delta);
        return UpdateCodecs.Create(_plan.Update) is RandomMaskCodec codec
            ? [.. codec.GetPlaces(layout).ToArray().Select(place => delta[place])]
            : delta;
    }

    private static DeviceWeights[] ReadModels(
        DevicePlan plan,
        SafetensorsFile file,
        UpdateLayout one
    ) =>
        [
            .. Enumerable
                .Range(0, plan.Clusters)
                .Select(model => new DeviceWeights(
                    one,
                    RoundFile.Read(file, one, ClusterTensors.Prefix(model))
                )),
        ];

    /// <summary>
    /// Computes SCAFFOLD's new control variate, cᵢ⁺ = cᵢ − c + (x − y) / (K·η) (Karimireddy et al. 2020, option II). Returns the change of
    /// the device's control variate, cᵢ⁺ − cᵢ.
    /// </summary>
    private float[] ChangeControl(float[] delta, int steps)
    {
        if (steps < 1)
            throw new ArgumentException(
                Invariant(
                    $"The strategy {_plan.Strategy} requires at least one training step, but the update's {nameof(LocalUpdate.Steps)} property is {steps}."
                ),
                nameof(steps)
            );
        var rate = (float)(1 / (steps * _plan.Work!.LearningRate));
        var change = new float[delta.Length];
        for (var i = 0; i < change.Length; i++)
            change[i] = -common[i] - delta[i] * rate;
        foreach (var (start, length) in Task.Statistics.Select(Task.Weights.IndexOf))
        {
            if (start < change.Length)
                Array.Clear(change, start, length);
        }
        TensorPrimitives.Add(own, change, own);
        return change;
    }

    /// <summary>Computes the change that training made to the shared tensors.</summary>
    private float[] Change(LocalUpdate told)
    {
        if (told.Examples < 1)
            throw new ArgumentException(
                Invariant(
                    $"The update's example count ({nameof(LocalUpdate.Examples)}) must be at least 1, got {told.Examples}."
                ),
                nameof(told)
            );
        if (_plan.Clusters > 1 && Task.Chosen is null)
            throw new InvalidOperationException(
                Invariant(
                    $"Job '{Task.Job}' has {_plan.Clusters} models, and this device has not chosen one to train. Call {nameof(LocalTask)}.{nameof(LocalTask.Choose)} to select the model that performs best on the device's examples."
                )
            );
        var delta = new float[layout.Elements];
        // The other models' deltas are zero.
        var length = delta.Length / _plan.Clusters;
        TensorPrimitives.Subtract(
            Task.Weights.Values.AsSpan(0, length),
            Task.Base.Span[..length],
            delta.AsSpan((Task.Chosen ?? 0) * length, length)
        );
        return delta;
    }

    /// <summary>
    /// Throws if the update contains NaN or infinity. A non-finite update cannot be clipped, and masks or noise would hide from the server
    /// that training diverged.
    /// </summary>
    private static void RequireFinite(float[] delta)
    {
        if (!float.IsFinite(TensorPrimitives.Norm<float>(delta)))
            throw new SecureFailedException(
                "Training diverged: the update contains infinite or NaN values and cannot be aggregated."
            );
    }

    private void Clip(float[] delta)
    {
        if (_plan.Privacy is not { } privacy)
            return;
        var norm = TensorPrimitives.Norm<float>(delta);
        if (norm > privacy.Clip)
            TensorPrimitives.Multiply(delta, (float)(privacy.Clip / norm), delta);
    }

    /// <summary>
    /// Builds the update's metadata. Under local differential privacy, the metadata includes nothing derived from the examples, not even
    /// their count.
    /// </summary>
    private Dictionary<string, string> Describe(LocalUpdate told)
    {
        if (_plan.Privacy is { Noise: > 0 })
            return new Dictionary<string, string> { ["examples"] = "1" };
        var metadata = new Dictionary<string, string>
        {
            ["examples"] = told.Examples.ToString(CultureInfo.InvariantCulture),
            ["steps"] = told.Steps.ToString(CultureInfo.InvariantCulture),
        };
        if (told.Loss is { } loss)
            metadata["loss"] = loss.ToString("R", CultureInfo.InvariantCulture);
        foreach (var (name, value) in told.Metrics)
            metadata[$"metric.{name}"] = value.ToString("R", CultureInfo.InvariantCulture);
        if (told.EvaluatedExamples is { } evaluated)
            foreach (var name in told.Metrics.Keys.Append("loss"))
                metadata[$"examples.{name}"] = evaluated.ToString(CultureInfo.InvariantCulture);
        told.Skipped?.AddTo(metadata, _plan);
        return metadata;
    }
}
