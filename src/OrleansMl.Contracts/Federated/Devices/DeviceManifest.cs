using System.ComponentModel;

namespace OrleansMl.Contracts.Federated;

/// <summary>The ONNX graphs that a device runs, and how its examples become their inputs. Each graph takes exactly the tensors that it declares.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DeviceManifest
{
    /// <summary>The <see cref="Format"/> of a job whose inputs need no prompt or stripping.</summary>
    public const int CurrentFormat = 1;

    /// <summary>The format that adds <see cref="DeviceInput.Prompt"/> and <see cref="DeviceInput.Strip"/>.</summary>
    public const int PromptFormat = 2;

    /// <summary>The format that adds <see cref="BatchLoss"/> and <see cref="DeviceInput.LossOnly"/>.</summary>
    public const int OwnLossFormat = 3;

    /// <summary>The format that adds <see cref="DeviceInput.Encoding"/>.</summary>
    public const int EncodingFormat = 4;

    /// <summary>The format that adds <see cref="TokenEncoding.JoinsCompounds"/>; the newest that this release reads.</summary>
    public const int CompoundsFormat = 5;

    /// <summary>The name of the output that holds the batch's mean loss.</summary>
    public const string Loss = "loss";

    /// <summary>The name of the output that holds a classifier's accuracy on the batch.</summary>
    public const string Accuracy = "accuracy";

    /// <summary>The prefix of the output that holds a parameter's gradient.</summary>
    public const string GradientPrefix = "gradient/";

    /// <summary>The prefix of the output that holds a statistic's new value.</summary>
    public const string StatisticPrefix = "statistic/";

    /// <summary>The version of the manifest's format.</summary>
    public int Format { get; init; } = CurrentFormat;

    /// <summary>The graph that computes the loss, the gradients and the new statistics.</summary>
    public required DeviceFile Training { get; init; }

    /// <summary>The graph that computes the loss and a classifier's accuracy in inference mode.</summary>
    public required DeviceFile Evaluation { get; init; }

    /// <summary>The graph that computes the served model's outputs, each of shape [N, ...].</summary>
    public required DeviceFile Inference { get; init; }

    /// <summary>A frozen encoder that runs once per example, or null. Its FP32 outputs are the other graphs' inputs of the same names.</summary>
    public DeviceFile? Features { get; init; }

    /// <summary>The graphs' ONNX external data. The location of each file is its hash.</summary>
    public IReadOnlyList<DeviceFile> Frozen { get; init; } = [];

    /// <summary>The trained tensors, including personal ones. They are graph inputs, named and shaped as in the weights file.</summary>
    public required IReadOnlyList<string> Parameters { get; init; }

    /// <summary>The running statistics of batch normalization. They are graph inputs, named and shaped as in the weights file.</summary>
    public IReadOnlyList<string> Statistics { get; init; } = [];

    /// <summary>The columns of an example that the model reads.</summary>
    public required IReadOnlyList<DeviceInput> Inputs { get; init; }

    /// <summary>The columns of an example that the model predicts.</summary>
    public required IReadOnlyList<DeviceTarget> Targets { get; init; }

    /// <summary>True if a batch's loss is not the mean of its parts' losses, so that each batch must run whole. Requires format 3.</summary>
    public bool? BatchLoss { get; init; }

    /// <summary>Returns each file that the manifest names, once.</summary>
    public IReadOnlyList<DeviceFile> Files() =>
        [
            .. new[] { Training, Evaluation, Inference, Features }
                .Concat(Frozen)
                .Concat(Inputs.Select(static input => input.Tokenizer))
                .OfType<DeviceFile>()
                .Distinct(),
        ];

    /// <summary>Returns the oldest format that can describe the inputs. Apps that would ignore a prompt must decline the job, but others need no update.</summary>
    public static int FormatOf(IEnumerable<DeviceInput> inputs) =>
        inputs
            .Select(input =>
                input switch
                {
                    { Encoding.JoinsCompounds: true } => CompoundsFormat,
                    { Encoding: not null } => EncodingFormat,
                    { LossOnly: true } => OwnLossFormat,
                    { Prompt: not null } or { Strip: true } => PromptFormat,
                    _ => CurrentFormat,
                }
            )
            .Append(CurrentFormat)
            .Max();
}
