using System.Collections.Frozen;

namespace OrleansMl.Engines.Onnx.Batches;

/// <summary>
/// The operators that pass a batch on without a rule of their own. Operators whose output shape depends on values, such as <c>NonZero</c>,
/// must stay out: the rewrite relies on the shapes of one run.
/// </summary>
internal static class RowwiseOperators
{
    /// <summary>The operators that broadcast their inputs.</summary>
    public static readonly FrozenSet<string> Broadcasting = Set(
        """
        Add And BitShift BitwiseAnd BitwiseOr BitwiseXor Div Equal Greater GreaterOrEqual Less LessOrEqual Max Mean Min Mod Mul Or
        PRelu Pow Sub Sum Where Xor
        """
    );

    /// <summary>The operators that keep the axes of their first input, and whose other inputs are weights or settings.</summary>
    public static readonly FrozenSet<string> Unary = Set(
        """
        Abs Acos Acosh Asin Asinh Atan Atanh AveragePool BatchNormalization BitwiseNot Cast Ceil Celu Clip Conv ConvInteger
        ConvTranspose Cos Cosh CumSum DepthToSpace DequantizeLinear Dropout Elu Erf Exp Floor Gelu GlobalAveragePool GlobalLpPool
        GlobalMaxPool GroupNormalization HardSigmoid HardSwish Hardmax Identity InstanceNormalization IsInf IsNaN LRN
        LayerNormalization LeakyRelu Log LogSoftmax LpNormalization LpPool MaxPool Mish Neg Not Pad QLinearConv QuantizeLinear
        RMSNormalization Reciprocal Relu Round Selu Shrink Sigmoid Sign Sin Sinh Slice Softmax Softplus Softsign SpaceToDepth Split
        Sqrt Swish Tan Tanh ThresholdedRelu Tile TopK Trilu Upsample
        Binarizer Imputer LabelEncoder LinearClassifier LinearRegressor Normalizer OneHotEncoder SVMClassifier SVMRegressor Scaler
        TreeEnsemble TreeEnsembleClassifier TreeEnsembleRegressor
        """
    );

    private static FrozenSet<string> Set(string names) =>
        names.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries).ToFrozenSet();
}
